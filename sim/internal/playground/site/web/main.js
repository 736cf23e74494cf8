// Connects the controls, the address and the simulator.
import catalog from "./catalog.js";
import { $, el, field, messageOf, say } from "./dom.js";
import { markMistake, showLock } from "./editor.js";
import { download, Engine, Mistake } from "./engine.js";
import { readLink, writeLink } from "./link.js";
import { findMend, tryOtherSeeds } from "./mend.js";
import { goToResult, showLoaded, showNoVerdict, showRun, showState } from "./result.js";
import { Finder } from "./search.js";
import { SliderView } from "./slider.js";

const TYPING = 150, SLIDING = 100; // ms of quiet before a run starts

const { presets, stories } = catalog;
const simulator = download((share) => $("loading").setAttribute("value", String(share))).catch((error) => {
  throw new Error(`The simulator could not be loaded (${messageOf(error)}). Reload the page in a current browser.`);
});
// The verdict has a worker to itself, so that it never waits for a fix, a slider or a search.
// The background stops at once after a change, and leaves the cores to the verdict.
const foreground = new Engine(simulator), background = new Engine(simulator, 0), finder = new Finder(new Engine(simulator), open);

/** @type {Setup} */
const example = { lock: presets[0].Text, scenario: stories[0].name, source: "", numbers: {}, seed: 1 };
let setup = { ...example, scenario: "" };
/** @type {SliderView[]} */
let sliders = [];
let job = new AbortController();
let fragment = ""; // of the link to the setup on the screen

/**
 * update changes the setup and runs it.
 * @param {Partial<Setup>} change
 * @param {number} delay in ms
 * @param {string} hash of the history that a link promises
 */
function update(change, delay = 0, hash = "") {
  const before = setup;
  setup = { ...setup, cause: "", ...change };
  fragment = writeLink(setup, hash);
  showControls(before);
  say("notice", "");
  showState("running");
  job.abort();
  const { signal } = (job = new AbortController());
  setTimeout(() => signal.aborted || play(signal, hash), delay);
}

/**
 * jump is an update that the browser's Back button undoes.
 * @param {Partial<Setup>} change
 */
function jump(change) {
  history.pushState(null, "");
  update(change);
}

/** @param {Partial<Setup>} change */
function open(change) {
  jump(change);
  goToResult();
}

/**
 * repair takes a changed lock, and counts the defects that are left.
 * @param {string} lock
 */
function repair(lock) {
  open({ lock });
  finder.survey(setup, stories);
}

/** @param {Setup} before */
function showControls(before) {
  const story = stories.find((s) => s.name === setup.scenario);
  if (setup.lock !== before.lock) finder.clear();
  if (setup.scenario !== before.scenario) {
    sliders = (story?.sliders ?? []).map((s) => new SliderView(s, (ms) => update({ numbers: { ...setup.numbers, [s.name]: ms } }, SLIDING)));
    $("sliders").replaceChildren(...sliders.map((s) => s.element));
    $("faults").replaceChildren();
  }
  for (const slider of sliders) slider.show(setup);
  showLock(setup.lock);
  const hasOwnNumbers = story?.sliders.some(({ name, value }) => (setup.numbers[name] ?? value) !== value); // its summary may then be untrue
  say("story", hasOwnNumbers ? "This scenario now runs with your numbers." : story?.summary ?? "");
  field("preset").value = presets.find((p) => p.Text === setup.lock)?.Name ?? "";
  field("scenario").value = setup.scenario;
  if (field("seed").valueAsNumber !== setup.seed) field("seed").valueAsNumber = setup.seed;
}

/**
 * @param {AbortSignal} signal
 * @param {string} hash of the history that a link promises
 */
async function play(signal, hash) {
  history.replaceState(null, "", fragment);
  try {
    const run = await foreground.ask("show", setup, signal);
    markMistake(0);
    showRun(run);
    history.replaceState(null, "", (fragment = writeLink(setup, run.hash)));
    if (hash === run.hash) $("result").scrollIntoView({ block: "nearest" });
    else if (hash) say("notice", "This run differs from the one that was shared. The link was edited, or another version of simrun made it.");
    followUp(run, signal).catch((error) => {
      if (signal.aborted) return;
      $("seeds").append(" Further runs failed. " + messageOf(error));
      $("offer").hidden ||= $("fix").hidden;
    });
  } catch (error) {
    if (signal.aborted) return;
    const line = error instanceof Mistake ? error.line : 0;
    markMistake(line, messageOf(error));
    showNoVerdict(line ? `Line ${line} of the lock has a mistake` : "This could not be run", messageOf(error), !(error instanceof Mistake));
  }
}

/**
 * @param {Run} run
 * @param {AbortSignal} signal
 */
async function followUp(run, signal) {
  /** @type {import("./mend.js").Ask} */
  const ask = (op, change) => background.ask(op, { ...setup, ...change }, signal);
  await (run.guarantee === "broken" || run.causes.length ? findMend(ask, setup, run, repair) : tryOtherSeeds(ask, setup, open));
  for (const slider of sliders) await slider.sweep(ask, setup, run);
}

function followLink() {
  try {
    const link = location.hash ? readLink(location.hash, stories) : { setup: example, hash: "" };
    document.body.classList.toggle("is-shared", Boolean(location.hash));
    update(link.setup, 0, link.hash);
  } catch (error) {
    update(example);
    say("notice", `This link cannot be opened, because ${messageOf(error)}. The page shows an example instead.`);
  }
}

/**
 * @param {string} what
 * @param {string} text
 * @param {string} place where the text stands, for a browser that denies the clipboard
 */
async function copy(what, text, place) {
  try {
    await navigator.clipboard.writeText(text);
    say("copied", `${what} copied.`);
  } catch {
    say("copied", `The browser does not allow this. Copy it from ${place}.`);
  }
}

$("preset").append(...presets.map((p) => new Option(p.Title, p.Name)));
$("scenario").append(
  el("optgroup", { label: "Start here" }, ...stories.filter((s) => s.title).map((s) => new Option(s.title, s.name))),
  el("optgroup", { label: "More scenarios" }, ...stories.filter((s) => !s.title).map((s) => new Option(`${s.name}: ${s.summary}`, s.name))));

$("lock").oninput = () => update({ lock: field("lock").value }, TYPING);
$("preset").onchange = () => jump({ lock: presets.find((p) => p.Name === field("preset").value)?.Text ?? setup.lock });
$("scenario").onchange = () => jump({ scenario: field("scenario").value, source: "", numbers: {} });
$("seed").oninput = () => field("seed").validity.valid && update({ seed: field("seed").valueAsNumber }, SLIDING);
$("seed").onblur = () => (field("seed").valueAsNumber = setup.seed);
$("stop").onclick = () => {
  job.abort();
  showNoVerdict("Stopped", "You stopped the run.", true);
};
$("again").onclick = () => open({});
$("survey").onclick = () => finder.survey(setup, stories);
$("search").onclick = () => finder.search(setup);
$("copy-link").onclick = () => copy("Link", new URL(fragment, location.href).href, "the address bar");
$("copy-command").onclick = () => copy("Command", $("command").textContent ?? "", "“Replay in a terminal”");
$("skip").onclick = $("peek").onclick = goToResult;
new IntersectionObserver((entries) => ($("peek").hidden = entries[entries.length - 1].isIntersecting)).observe($("verdict"));
simulator.then(showLoaded, () => {}); // the first run reports a failure
addEventListener("hashchange", followLink);
followLink();
