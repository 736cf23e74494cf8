// Follows a verdict up: looks for a fix of a broken lock, or for a seed that breaks a lock that held.
import { $, chip, el, sentence } from "./dom.js";
import { Mistake } from "./engine.js";
import { showTimeline } from "./result.js";

/** @typedef {<Op extends keyof Answers>(op: Op, change: Partial<Setup>) => Promise<Answers[Op]>} Ask */
/** @typedef {(change: Partial<Setup>) => void} Open */

const SEEDS = 3; // one run may be lucky

/** @param {Setup} setup */
const otherSeeds = (setup) => Array.from({ length: SEEDS }, (_, i) => i + 1).filter((seed) => seed !== setup.seed).slice(0, SEEDS - 1);

/**
 * @param {Ask} ask
 * @param {Setup} setup
 * @param {Open} open
 */
export async function tryOtherSeeds(ask, setup, open) {
  const seeds = otherSeeds(setup);
  for (const seed of seeds) {
    const { guarantee, harm } = await ask("judge", { seed });
    if (guarantee !== "broken") continue;
    $("seeds").replaceChildren(chip(harm), " Other timings break it. ", el("button", { onclick: () => open({ seed }) }, `Show seed ${seed}`));
    return;
  }
  $("seeds").replaceChildren(el("span", { className: "quiet" }, `Seeds ${seeds.join(" and ")} show no violation either.`));
}

/**
 * findMend offers the smallest change that removes the run's first cause.
 * @param {Ask} ask
 * @param {Setup} setup
 * @param {Run} run
 * @param {(lock: string) => void} apply
 */
export async function findMend(ask, setup, run, apply) {
  const [first] = run.causes;
  if (!first) return;
  $("offer").hidden = false;
  $("offer").replaceChildren(el("span", { className: "quiet" }, "Trying changes to your lock…"));
  const proposals = [];
  // No change removes a pause, but fencing tokens remove the limit that comes with it.
  for (const cause of first.kind === "limit" ? run.causes : [first]) {
    for (const mend of (await ask("mends", { cause: cause.name })) ?? []) proposals.push({ cause, mend });
  }
  for (const { cause, mend } of proposals) {
    if (!(await removes(ask, mend.Text, setup, cause))) continue;
    const mended = await ask("show", { lock: mend.Text }), timeline = el("div", {});
    const button = (/** @type {string} */ id) => el("button", { id, className: cause.kind === "defect" ? "primary" : "", onclick: () => apply(mend.Text) }, "Apply this change");
    showTimeline(timeline, { ...mended, steps: [] }, "Timeline of the changed lock");
    $("offer").replaceChildren(button("use-mend"), el("span", {}, mend.Advice.map(sentence).join(" ")));
    $("mend").replaceChildren(
      diff(setup.lock, mend.Text),
      el("p", { className: "actions" }, button("use-diff"), `With it, ${cause.name} is gone in ${SEEDS} runs of this scenario.`),
      el("details", {}, el("summary", {}, "The same seed with this lock"), timeline));
    $("fix").hidden = false;
    return;
  }
  $("offer").replaceChildren(el("span", { id: "no-mend" },
    first.kind === "limit" ? "This is not a defect of your lock. " : "The page has no change for this. ", sentence(first.repair)));
}

/**
 * ignoreMistake skips a change that does not fit the lock, such as GET on a hash.
 * @param {unknown} error
 */
function ignoreMistake(error) {
  if (!(error instanceof Mistake)) throw error;
}

/**
 * removes reports whether a lock gets a verdict with some seed, and shows the cause with none.
 * A known risk must also give way to less harm, because another can do the same in its place.
 * @param {Ask} ask
 * @param {string} lock
 * @param {Setup} setup
 * @param {Cause} cause
 */
async function removes(ask, lock, setup, cause) {
  let tested = false;
  for (const seed of [setup.seed, ...otherSeeds(setup)]) {
    const verdict = await ask("judge", { lock, seed }).catch(ignoreMistake);
    if (!verdict || verdict.causes.some((c) => c.name === cause.name)) return false;
    if (cause.kind === "limit" && seed === setup.seed && verdict.rank <= cause.rank) return false;
    tested ||= verdict.guarantee !== "unknown";
  }
  return tested;
}

/**
 * diff compares two lock files, setting by setting. It folds unchanged scripts.
 * @param {string} before
 * @param {string} after
 */
function diff(before, after) {
  const [old, now] = [before, after].map((text) => text.trimEnd().split(/\n+(?=\S)/));
  const key = (/** @type {string} */ setting) => setting.split(":")[0];
  const rows = (/** @type {"span" | "ins" | "del"} */ tag, setting = "") => (setting ? setting.split("\n").map((line) => el(tag, {}, line + "\n")) : []);
  return el("pre", { className: "diff" },
    ...now.flatMap((s) => (old.includes(s) ? rows("span", s.replace(/\|?\n.*/s, "…")) : [...rows("del", old.find((o) => key(o) === key(s))), ...rows("ins", s)])),
    ...old.filter((o) => !now.map(key).includes(key(o))).flatMap((o) => rows("del", o)));
}
