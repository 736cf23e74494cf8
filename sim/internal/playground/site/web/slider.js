// A number of the scenario as a slider, above the results of the values that were tried.
import { el, harmText } from "./dom.js";

const INTERVALS = 6; // between the values that are tried first

/** @param {number} ms */
const duration = (ms) => (ms < 1000 ? `${ms} ms` : `${ms / 1000} s`);

export class SliderView {
  #slider;
  #input;
  #value = el("b", { ariaHidden: "true" });
  #marks = el("div", { className: "tried" });
  #finding = el("p", { className: "quiet" });
  /** @type {Map<number, Verdict>} */
  #tried = new Map();
  #rest = ""; // the setup without this number, for which #tried is valid

  /**
   * @param {Slider} slider
   * @param {(ms: number) => void} onchange
   */
  constructor(slider, onchange) {
    const { name, label, min, max, step } = (this.#slider = slider), id = "slider-" + name;
    this.#input = el("input", { id, type: "range", min: `${min}`, max: `${max}`, step: `${step}` });
    this.#input.oninput = () => onchange(this.#input.valueAsNumber);
    this.#input.setAttribute("aria-describedby", (this.#finding.id = "finding-" + name));
    this.element = el("div", { className: "slider" }, el("label", { htmlFor: id }, label), this.#value, this.#input, this.#marks, this.#finding);
  }

  /** @param {Setup} setup */
  show(setup) {
    const { [this.#slider.name]: ms = this.#slider.value, ...numbers } = setup.numbers;
    this.#input.valueAsNumber = ms;
    this.#input.ariaValueText = this.#value.textContent = duration(ms);
    const rest = JSON.stringify({ ...setup, numbers });
    if (rest === this.#rest) return;
    this.#rest = rest;
    this.#tried.clear();
    this.#marks.replaceChildren();
    this.#finding.replaceChildren();
  }

  /**
   * sweep tries values across the slider, and then narrows down where the lock begins to break.
   * @param {import("./mend.js").Ask} ask
   * @param {Setup} setup
   * @param {Run} verdict of the setup
   */
  async sweep(ask, setup, verdict) {
    if (this.#slider.name === "lease" && verdict.fixedLease) {
      this.#finding.textContent = "Your acquire ignores this slider. Write LEASE or SECONDS for its expiry.";
      return;
    }
    this.#add(this.#input.valueAsNumber, verdict);
    this.#finding.textContent ||= "Trying other values…";
    for (let ms; (ms = this.#next());) {
      this.#add(ms, await ask("judge", { numbers: { ...setup.numbers, [this.#slider.name]: ms } }));
    }
    this.#finding.textContent = this.#describe();
  }

  /**
   * @param {number} ms
   * @param {Verdict} verdict
   */
  #add(ms, verdict) {
    if (this.#tried.has(ms)) return;
    const { min, max } = this.#slider, mark = el("i", { className: "is-" + verdict.guarantee, title: `${duration(ms)}: ${harmText(verdict.harm)}` });
    mark.style.left = `${(100 * (ms - min)) / (max - min)}%`;
    this.#marks.append(mark);
    this.#tried.set(ms, verdict);
  }

  /** @param {number} ms */
  #breaks(ms) {
    return this.#tried.get(ms)?.guarantee === "broken";
  }

  /** tested lists the values whose run has a verdict, in their order. */
  #tested() {
    const values = [...this.#tried].filter(([, { guarantee }]) => guarantee === "holds" || guarantee === "broken").map(([ms]) => ms);
    return values.sort((a, b) => a - b);
  }

  /** edges lists the pairs of neighbouring values of which only one breaks the lock. */
  #edges() {
    const values = this.#tested();
    return values.slice(1).map((high, i) => [values[i], high]).filter(([low, high]) => this.#breaks(low) !== this.#breaks(high));
  }

  #next() {
    const { min, max, step } = this.#slider, edges = this.#edges();
    const values = Array.from({ length: INTERVALS + 1 }, (_, i) => Math.max(min, (max * i) / INTERVALS));
    if (edges.length === 1) values.push((edges[0][0] + edges[0][1]) / 2);
    return values.map((ms) => Math.round(ms / step) * step).find((ms) => !this.#tried.has(ms));
  }

  #describe() {
    const edges = this.#edges(), all = this.#tested().length, broken = this.#tested().filter((ms) => this.#breaks(ms)).length;
    if (all === 0) return `None of ${this.#tried.size} values tests this lock.`;
    if (edges.length !== 1) return `Breaks at ${broken === all ? "all" : broken || "none"} of the ${all} values tested.`;
    const [low, high] = edges[0];
    return `Of the ${all} values tested with this seed, it breaks at those ${this.#breaks(high) ? `from ${duration(high)} on` : `up to ${duration(low)}`}.`;
  }
}
