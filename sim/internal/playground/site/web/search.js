// Looks for more failures of a lock: in all scenarios, or by a search.
import { $, chip, el, messageOf } from "./dom.js";

/** @typedef {{harm: string, rank: number, title: string, note: string, change: Partial<Setup>}} Row */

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
    $("try-others").onclick = () => {
      $("survey").click();
      $("survey").focus();
      $("survey").closest("section")?.scrollIntoView();
    };
    $("stop-search").onclick = () => {
      this.#end();
      $("tally").append(" Stopped.");
    };
  }

  clear() {
    this.#end();
    this.#show("", []);
  }

  /**
   * @param {Setup} setup
   * @param {Story[]} stories
   */
  survey(setup, stories) {
    return this.#start(async (signal) => {
      /** @type {Row[]} */
      const rows = [];
      let broken = 0;
      for (const { name, summary } of stories) {
        const change = { scenario: name, source: "", numbers: {}, seed: setup.seed };
        const { harm, rank, guarantee } = await this.#engine.ask("judge", { ...setup, ...change }, signal);
        if (guarantee === "broken") broken++;
        rows.push({ harm, rank, title: summary, note: name, change });
        this.#show(`Tried ${rows.length} of ${stories.length} scenarios. The lock broke in ${broken}.`, rows);
      }
    });
  }

  /** @param {Setup} setup */
  search(setup) {
    const show = (/** @type {Search} */ { runs, planned, found }) => this.#show(
      `Tried ${runs} of ${planned} runs. Kinds of failure: ${Object.keys(found).length}.`,
      Object.values(found).map(({ source, seed, ...row }) => ({ ...row, change: { scenario: "", source, numbers: {}, seed } })));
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
    if (document.activeElement === $("stop-search")) $("search").focus();
    $("stop-search").hidden = true;
    $("tally").ariaBusy = "false";
  }

  /**
   * show leaves unchanged rows in place, so that they keep the focus and take clicks.
   * @param {string} tally
   * @param {Row[]} rows
   */
  #show(tally, rows) {
    $("tally").textContent = tally;
    const list = $("found"), sorted = rows.toSorted((a, b) => a.rank - b.rank), keys = sorted.map((row) => JSON.stringify(row));
    for (const item of list.querySelectorAll("li")) if (!keys.includes(item.dataset.key ?? "")) item.remove();
    sorted.forEach(({ harm, title, note, change }, i) => {
      if (list.children[i]?.getAttribute("data-key") === keys[i]) return;
      const item = el("li", {}, el("button", { onclick: () => this.#open(change) }, chip(harm), " ", el("span", {}, title + " ", el("small", {}, note))));
      item.dataset.key = keys[i];
      list.insertBefore(item, list.children[i] ?? null);
    });
  }
}
