// Downloads the simulator and runs it in Web Workers.

const PATIENCE = 90_000; // ms without a message, after which a run counts as endless

/** Mistake is an error in a lock or a scenario. */
export class Mistake extends Error {
  /** The line of the lock, or 0. */
  line = 0;
}

/**
 * download fetches and compiles the simulator.
 * @param {(share: number) => void} progress
 */
export async function download(progress) {
  const response = await fetch("engine.wasm.gz");
  if (!response.ok || !response.body) throw new Error(`the server answers ${response.status} for engine.wasm.gz`);
  const size = Number(response.headers.get("Content-Length"));
  let loaded = 0;
  const [head, body] = response.body.pipeThrough(new TransformStream({
    transform(chunk, out) {
      if (size) progress((loaded += chunk.length) / size);
      out.enqueue(chunk);
    },
  })).tee();
  // Some servers declare a .gz file as encoded, and then the browser has unpacked it already.
  const reader = head.getReader(), packed = (await reader.read()).value?.[0] === 0x1f;
  reader.cancel();
  const code = packed ? body.pipeThrough(new DecompressionStream("gzip")) : body;
  return WebAssembly.compileStreaming(new Response(code, { headers: { "Content-Type": "application/wasm" } }));
}

/** Engine answers one request at a time. It replaces a worker that is stopped, hangs or crashes. */
export class Engine {
  #module;
  #grace;
  /** @type {Worker | undefined} */
  #worker;
  /** @type {Promise<unknown>} */
  #queue = Promise.resolve();

  /**
   * @param {Promise<WebAssembly.Module>} module
   * @param {number} grace ms that an unwanted run may go on; by default, the cost of a new worker
   */
  constructor(module, grace = 150) {
    this.#grace = grace;
    this.#module = module;
  }

  /**
   * ask never gives an answer after the signal has aborted.
   * @template {keyof Answers} Op
   * @param {Op} op
   * @param {Setup} setup
   * @param {AbortSignal} signal
   * @param {(partial: Answers[Op]) => void} [progress]
   * @returns {Promise<Answers[Op]>}
   */
  ask(op, setup, signal, progress) {
    const answer = this.#queue.then(async () => {
      const module = await this.#module;
      if (!this.#worker) await this.#send(module, new AbortController().signal);
      signal.throwIfAborted();
      return this.#send(JSON.stringify({ op, ...setup }), signal, progress);
    }).finally(() => signal.throwIfAborted());
    this.#queue = answer.catch(() => {});
    return answer;
  }

  /**
   * @param {unknown} message
   * @param {AbortSignal} signal
   * @param {(partial: any) => void} [progress]
   * @returns {Promise<any>}
   */
  #send(message, signal, progress) {
    const worker = (this.#worker ??= new Worker("worker.js")), settled = new AbortController();
    let timer = 0;
    return new Promise((resolve, reject) => {
      const end = (/** @type {string} */ why) => {
        worker.terminate();
        this.#worker = undefined;
        reject(new Error(why));
      };
      const wait = () => {
        clearTimeout(timer);
        timer = setTimeout(end, signal.aborted ? this.#grace : PATIENCE,
          `The run has not advanced for ${PATIENCE / 1000} s. Look for an endless loop in a script.`);
      };
      worker.onerror = (e) => {
        e.preventDefault();
        end(`The simulator stopped: ${e.message?.replace(/^.*Error: /, "") ?? "it could not be loaded"}.`);
      };
      worker.addEventListener("message", ({ data }) => {
        const { value, partial, error, line } = JSON.parse(data);
        if (error) reject(Object.assign(new Mistake(error), { line }));
        else if (!partial) resolve(value);
        else if (!signal.aborted) {
          wait();
          if (value) progress?.(value);
        }
      }, { signal: settled.signal });
      signal.addEventListener("abort", wait, { signal: settled.signal });
      wait();
      worker.postMessage(message);
    }).finally(() => {
      clearTimeout(timer);
      settled.abort();
    });
  }
}
