// Shows a run: its verdict, picture, steps and timeline.
import { $, chip, el, harmText, say } from "./dom.js";

const KINDS = { defect: "Defect", accepted: "Accepted defect", limit: "Known risk" };
const MAX_CAUSES = 3; // more would push the picture off the screen

/** @param {"running" | "done" | "failed"} state */
export function showState(state) {
  if (state !== "running" && document.activeElement === $("stop")) $("result").focus({ preventScroll: true });
  $("result").dataset.state = state;
  $("stop").hidden = state !== "running";
  $("again").hidden = true;
  $("copied").textContent = "";
  $("offer").inert = $("fix").inert = state !== "done"; // their change belongs to the former lock
  if (state === "running") $("peek").textContent = "Running…";
}

/** showLoaded replaces the notice of the download, unless a headline already has. */
export function showLoaded() {
  if ($("loading").hidden) return;
  $("loading").hidden = true;
  say("verdict", "Running…");
}

/**
 * @param {string} harm
 * @param {string} title
 * @param {string} reason
 */
function showHeadline(harm, title, reason) {
  say("harm", harmText(harm));
  $("harm").className = chip(harm).className;
  say("verdict", title);
  say("reason", reason);
  $("peek").replaceChildren(chip(harm), " ", title);
  $("loading").hidden = true;
}

/**
 * @param {string} title
 * @param {string} reason
 * @param {boolean} retry offers to run again
 */
export function showNoVerdict(title, reason, retry) {
  showState("failed");
  showHeadline("no verdict", title, reason);
  say("warnings", "");
  delete $("result").dataset.harm;
  $("again").hidden = !retry;
}

/** @param {Run} run */
export function showRun(run) {
  showState("done");
  showHeadline(run.harm, run.title, run.reason);
  $("result").dataset.harm = run.harm;
  say("caveats", run.caveats);
  say("command", run.command);
  say("damage", run.damage);
  say("hash", run.hash);
  $("seeds").replaceChildren();
  $("faults").replaceChildren(...run.faults.map((fault) => el("li", {}, `A fault ${fault}.`)));
  say("warnings", run.warnings.join("\n"));
  $("causes").replaceChildren(...run.causes.slice(0, MAX_CAUSES).map((c) => el("li", {}, KINDS[c.kind] + " ", el("code", {}, c.name), `: ${c.text}.`)));
  $("fix").hidden = $("offer").hidden = true;
  $("offer").replaceChildren();
  $("proof").hidden = !run.wide;
  if (!run.wide) {
    showTimeline($("picture"), run, "Timeline of the run");
    return;
  }
  // Package canvas has drawn these, and has escaped all text in them.
  $("picture").replaceChildren(el("div", { className: "wide", innerHTML: run.wide }), el("div", { className: "narrow", innerHTML: run.narrow }));
  showSteps(run);
}

/** @param {Run} run */
function showSteps(run) {
  const timeline = showTimeline($("timeline"), run, "Timeline of the run");
  const buttons = run.steps.map((step, i) => el("button", {
    className: step.key ? "step is-key" : "step",
    disabled: !step.seq,
    onclick() {
      timeline.select(step.seq);
      $("timeline").scrollIntoView({ block: "nearest" });
    },
  }, el("span", { className: "step-n" }, `${i + 1} `), el("time", {}, step.time + " "), el("span", { className: "step-text" }, step.text)));
  timeline.onselect = (seq) => buttons.forEach((b, i) => b.setAttribute("aria-current", String(run.steps[i].seq === seq)));
  $("steps").replaceChildren(...buttons.map((b) => el("li", {}, b)));
}

/**
 * @param {HTMLElement} parent
 * @param {Run} run
 * @param {string} label
 */
export function showTimeline(parent, run, label) {
  const root = el("div", { className: "timeline", role: "group", ariaLabel: label });
  root.dataset.ready = "true";
  parent.replaceChildren(root);
  return new Timeline(root, run.timeline, run.steps.map((step, i) => ({ ...step, n: i + 1 })));
}

export function goToResult() {
  $("result").focus({ preventScroll: true });
  $("result").scrollIntoView({ block: "nearest" });
}
