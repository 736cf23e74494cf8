// Follows a verdict up: looks for a fix of a broken lock, or for a seed that breaks a lock that held.
import { $, chip, el } from "./dom.js";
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
 * findMend shows the smallest change that holds, or else the change that does the least harm.
 * @param {Ask} ask
 * @param {Setup} setup
 * @param {Run} run
 * @param {Open} open
 */
export async function findMend(ask, setup, run, open) {
  const status = el("p", { className: "quiet" }, "Trying changes to your lock…");
  $("mend").replaceChildren(status);
  /** @type {Verdict} */
  let best = run;
  let { relief } = run;
  const seeds = [setup.seed, ...otherSeeds(setup)];
  for (let mend of (await ask("mends", {})) ?? []) {
    let verdict = await improvement(ask, mend.Text, seeds, best);
    if (!verdict) continue;
    // Needless advice would blame a sound step. The last advice is what made the difference.
    for (const advice of mend.Advice.slice(0, -1)) {
      const smaller = await applyAdvice(ask, setup.lock, mend.Advice.filter((a) => a !== advice)).catch(ignoreMistake);
      if (!smaller) continue;
      const without = await improvement(ask, smaller.Text, seeds, best);
      if (without && without.rank >= verdict.rank) [mend, verdict] = [smaller, without];
    }
    best = verdict;
    const timeline = el("div", {}), holds = verdict.guarantee === "holds";
    const mended = await ask("show", { lock: mend.Text });
    relief = mended.relief;
    showTimeline(timeline, { ...mended, steps: [] }, "Timeline of the changed lock");
    $("mend").replaceChildren(
      el("ul", {}, ...mend.Advice.map((a) => el("li", {}, a[0].toUpperCase() + a.slice(1) + "."))),
      diff(setup.lock, mend.Text),
      el("p", { className: "actions" },
        el("button", { id: "use-mend", className: "primary", onclick: () => open({ lock: mend.Text }) }, "Use this lock"),
        chip(verdict.harm), holds ? `It held in ${SEEDS} runs of this scenario.` : `It did less harm in ${SEEDS} runs, but still breaks.`),
      el("details", {}, el("summary", {}, "The same seed with this lock"), timeline));
    if (holds) return;
    $("mend").append(status);
  }
  status.className = "";
  status.textContent = `${best === run ? "None of the usual changes helps" : "No further change helped"} here. ${relief}`;
}

/**
 * ignoreMistake skips a change that does not fit the lock, such as GET on a hash.
 * @param {unknown} error
 */
function ignoreMistake(error) {
  if (!(error instanceof Mistake)) throw error;
}

/**
 * applyAdvice makes only the given changes to a lock.
 * @param {Ask} ask
 * @param {string} lock
 * @param {string[]} advice
 */
async function applyAdvice(ask, lock, advice) {
  for (const line of advice) {
    lock = (await ask("mends", { lock }))?.find((m) => m.Advice.join() === line)?.Text ?? lock;
  }
  return { Advice: advice, Text: lock };
}

/**
 * improvement returns a lock's worst verdict, if every seed gives a better one than the rival.
 * @param {Ask} ask
 * @param {string} lock
 * @param {number[]} seeds
 * @param {Verdict} rival
 */
async function improvement(ask, lock, seeds, rival) {
  let worst;
  for (const seed of seeds) {
    const verdict = await ask("judge", { lock, seed }).catch(ignoreMistake);
    if (!verdict || !["holds", "broken"].includes(verdict.guarantee) || verdict.rank <= rival.rank) return undefined;
    if (!worst || verdict.rank < worst.rank) worst = verdict;
  }
  return worst;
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
