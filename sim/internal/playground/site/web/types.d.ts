// The messages of package playground, and the globals that the page's modules use.

/** Setup decides a run completely. */
interface Setup {
  lock: string;
  scenario: string;
  source: string;
  numbers: Record<string, number>;
  seed: number;
  /** The cause to show and to repair. It does not change the run. */
  cause?: string;
}
interface Slider { name: string; label: string; min: number; max: number; step: number; value: number }
interface Story { name: string; title: string; summary: string; sliders: Slider[] }
interface Catalog { presets: { Name: string; Title: string; Text: string }[]; stories: Story[] }
interface Cause { name: string; kind: "defect" | "accepted" | "limit"; text: string; repair: string; harm: string; rank: number }
interface Verdict { guarantee: string; harm: string; rank: number; causes: Cause[] }
interface Run extends Verdict {
  title: string;
  reason: string;
  damage: string;
  hash: string;
  caveats: string;
  faults: string[];
  warnings: string[];
  fixedLease: boolean;
  command: string;
  wide: string;
  narrow: string;
  steps: { seq: number; time: string; text: string; key: boolean }[];
  timeline: object;
}
interface Mend { Advice: string[]; Text: string }
interface Failure extends Cause { note: string; source: string; seed: number }
interface Search { runs: number; planned: number; found: Record<string, Failure> }
interface Answers { judge: Verdict; show: Run; mends: Mend[] | null; search: Search }

/** Timeline comes from the report's timeline.js. */
declare class Timeline {
  constructor(root: HTMLElement, data: object, steps: { n: number; seq: number; key: boolean }[]);
  onselect: (seq: number) => void;
  select(seq: number): void;
}

/** Go comes from the toolchain's wasm_exec.js. */
declare class Go {
  importObject: { gojs: Record<string, (sp: number) => void> };
  run(instance: WebAssembly.Instance): Promise<void>;
}
declare function importScripts(url: string): void;
