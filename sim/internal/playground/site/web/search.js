// Looks for more failures of a lock: in all scenarios, or by a search.
import { $, chip, count, el, messageOf, sentence } from "./dom.js";

/** @typedef {{group: keyof typeof GROUPS, harm: string, rank: number, title: string, note: string, change: Partial<Setup>}} Row */

const GROUPS = {
  defect: "Defects: fix these",
  accepted: "Defects that your lock accepts",
  limit: "Known risks, and mistakes of the caller",
  holds: "Scenarios that it passes",
  untested: "Scenarios that did not test it",
};

/**
 * @param {Cause} cause
 * @param {string} note
 * @param {Partial<Setup>} change
 * @returns {Row}
 */
const rowOf = ({ name, kind, text, harm, rank }, note, change) => ({ group: kind, harm, rank, title: sentence(text), note: `${name} · ${note}`, change: { ...change, cause: name } });

export class Finder {
  #engine;
  #open;
  #job = new AbortController();
  #searches = 0;

  /**
   * @param {import("./engine.js").Engine} engine
   * @param {import("./mend.js").Open} open
   */
  constructor(engine, open) {
    this.#engine = engine;
    this.#open = open;
    $("found").append(...Object.entries(GROUPS).map(([group, title]) => {
      const folded = group === "holds" || group === "untested";
      return el(folded ? "details" : "section", { id: "group-" + group, hidden: true }, el(folded ? "summary" : "h3", {}, title), el("ul", { id: "found-" + group }));
    }));
    this.clear();
    $("stop-search").onclick = () => {
      this.#end();
      $("tally").append(" Stopped.");
    };
  }

  clear() {
    this.#end();
    this.#show("", []);
    this.#invite();
  }

  /**
   * @param {Setup} setup
   * @param {Story[]} stories
   */
  survey(setup, stories) {
    return this.#start(async (signal) => {
      /** @type {Row[]} */
      const rows = [];
      /** @type {Map<string, {cause: Cause, change: Partial<Setup>, n: number}>} */
      const causes = new Map();
      const found = () => [...causes.values()].map(({ cause, change, n }) => rowOf(cause, "in " + count(n, "scenario"), change));
      for (const [i, { name, summary }] of stories.entries()) {
        $("left").replaceChildren(el("span", { id: "counting", className: "quiet" }, `Looking for defects: scenario ${i + 1} of ${stories.length}…`));
        const change = { scenario: name, source: "", numbers: {}, seed: setup.seed };
        const verdict = await this.#engine.ask("judge", { ...setup, ...change }, signal);
        for (const cause of verdict.causes) {
          const known = causes.get(cause.name), worst = known && known.cause.rank <= cause.rank ? known : { cause, change };
          causes.set(cause.name, { ...worst, n: (known?.n ?? 0) + 1 });
        }
        if (!verdict.causes.length) rows.push({ ...verdict, group: verdict.guarantee === "holds" ? "holds" : "untested", title: summary, note: name, change });
        this.#show(`Tried ${i + 1} of ${stories.length} scenarios.`, [...found(), ...rows]);
      }
      this.#conclude([...found(), ...rows], stories.length);
    });
  }

  /** invite offers the survey beside the verdict. */
  #invite() {
    $("left").replaceChildren(el("button", { id: "try-others", onclick: () => $("survey").click() }, "Find all defects"));
  }

  /**
   * conclude says beside the verdict how many defects are left, and leads to the worst.
   * @param {Row[]} rows
   * @param {number} scenarios
   */
  #conclude(rows, scenarios) {
    const of = (/** @type {Row["group"]} */ group) => rows.filter((row) => row.group === group).sort((a, b) => a.rank - b.rank);
    const defects = of("defect"), accepted = of("accepted").length, tested = scenarios - of("untested").length;
    const text = defects.length ? `${count(defects.length, "defect")} left to fix.`
      : `No ${accepted ? "other defects than the accepted" : "defects"} in the ${count(tested, "scenario")} that tested this lock.`;
    $("tally").append(" " + text);
    $("left").replaceChildren(
      el("b", { id: "defects-left" }, text),
      ...defects.slice(0, 1).map(({ change }) => el("button", { id: "next-defect", className: "primary", onclick: () => this.#open(change) }, "Show the next")),
      el("button", { onclick: () => $("more-title").scrollIntoView() }, defects.length ? "See the list" : "See its known risks"));
  }

  /** @param {Setup} setup */
  search(setup) {
    const show = (/** @type {Search} */ { runs, planned, found }) => this.#show(
      `Tried ${runs} of ${planned} runs. Causes of failure: ${Object.keys(found).length}.`,
      Object.values(found).map((f) => rowOf(f, f.note, { scenario: "", source: f.source, numbers: {}, seed: f.seed })));
    return this.#start(async (signal) => {
      show(await this.#engine.ask("search", { ...setup, seed: ++this.#searches }, signal, show));
      $("tally").append(" Another search may find more.");
    });
  }

  /** @param {(signal: AbortSignal) => Promise<void>} work */
  async #start(work) {
    this.#end();
    this.#show("Starting…", []);
    const { signal } = (this.#job = new AbortController());
    $("stop-search").hidden = false;
    $("tally").ariaBusy = "true"; // a screen reader then reads only the last count
    await work(signal).catch((error) => signal.aborted || $("tally").append(" Stopped: " + messageOf(error)));
    if (!signal.aborted) this.#end();
  }

  #end() {
    this.#job.abort();
    if ($("counting")) this.#invite();
    if (document.activeElement === $("stop-search")) $("search").focus();
    $("stop-search").hidden = true;
    $("tally").ariaBusy = "false";
  }

  /**
   * @param {string} tally
   * @param {Row[]} rows
   */
  #show(tally, rows) {
    $("tally").textContent = tally;
    for (const group of Object.keys(GROUPS)) {
      const own = rows.filter((row) => row.group === group);
      $("group-" + group).hidden = !own.length;
      this.#fill($("found-" + group), own);
    }
  }

  /**
   * fill leaves unchanged rows in place, so that they keep the focus and take clicks.
   * @param {HTMLElement} list
   * @param {Row[]} rows
   */
  #fill(list, rows) {
    const sorted = rows.toSorted((a, b) => a.rank - b.rank), keys = sorted.map((row) => JSON.stringify(row));
    for (const item of list.querySelectorAll("li")) if (!keys.includes(item.dataset.key ?? "")) item.remove();
    sorted.forEach(({ harm, title, note, change }, i) => {
      if (list.children[i]?.getAttribute("data-key") === keys[i]) return;
      const item = el("li", {}, el("button", { onclick: () => this.#open(change) }, chip(harm), " ", el("span", {}, title + " ", el("small", {}, note))));
      item.dataset.key = keys[i];
      list.insertBefore(item, list.children[i] ?? null);
    });
  }
}
