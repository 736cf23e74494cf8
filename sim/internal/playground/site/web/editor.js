// The text field of the lock, with line numbers and the mark of a mistake.
import { $, el, field, say } from "./dom.js";

const MAX_LINES = 1000;
const INDENTED_SETTING = /^ +(acquire|renew|release|retry|fence|keeps|permits|accept|[a-z]+-[a-z-]+)$/;

let hasUntriedPaste = false; // a script was pasted, and the lock has not run since

/** @param {string} text */
export function showLock(text) {
  if (field("lock").value !== text) field("lock").value = text;
  $("lines").replaceChildren(...text.split("\n", MAX_LINES).map((line) => el("div", {}, el("span", {}, line))));
}

/**
 * @param {number} line 0 removes the mark
 * @param {string} message
 */
export function markMistake(line, message = "") {
  say("mistake", line ? `Line ${line}: ${message}` : "");
  // Redis's own errors do not say that a pasted script got the wrong arguments.
  if (line && hasUntriedPaste) $("pasting").setAttribute("open", "");
  if (!message) hasUntriedPaste = false;
  $("lock").setAttribute("aria-invalid", String(line > 0));
  [...$("lines").children].forEach((row, i) => row.classList.toggle("is-wrong", i + 1 === line));
}

const cursor = () => field("lock").selectionStart ?? 0;
const lineToCursor = () => field("lock").value.slice(0, cursor()).split("\n").at(-1) ?? "";

/** indentation returns the spaces that a new line at the cursor needs. */
function indentation() {
  const line = lineToCursor();
  return " ".repeat(line.length - line.trimStart().length + (/: *\|$/.test(line) ? 2 : 0));
}

// YAML needs every line of a script indented. Only execCommand keeps the field's undo history.
$("lock").addEventListener("paste", (e) => {
  const text = e.clipboardData?.getData("text"), spaces = indentation();
  hasUntriedPaste ||= /KEYS\[|ARGV\[/.test(text ?? "");
  if (!text || !spaces || /^(acquire|renew|release):/m.test(text)) return;
  if (document.execCommand("insertText", false, text.trimEnd().replace(/\r?\n/g, "\n" + spaces))) e.preventDefault();
});
$("lock").addEventListener("keydown", (e) => {
  const line = lineToCursor();
  if (e.key === ":" && INDENTED_SETTING.test(line)) {
    field("lock").selectionStart = cursor() - line.length;
    document.execCommand("insertText", false, line.trimStart());
  }
  if (e.key === "Enter" && !e.isComposing && document.execCommand("insertText", false, "\n" + indentation())) e.preventDefault();
});
