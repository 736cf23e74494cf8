// Keeps a setup in the fragment of the page's address, which browsers do not send to the server.

const MAX_LENGTH = 100_000;

/**
 * @param {Setup} setup
 * @param {string} hash of the history, so that the reader's page can tell whether it shows the same run
 */
export function writeLink({ lock, scenario, source, numbers, seed, cause }, hash) {
  const fields = new URLSearchParams(source ? { source } : { scenario });
  for (const [name, ms] of Object.entries(numbers)) fields.set(name, String(ms));
  fields.set("lock", lock);
  // The seed follows the lock, so a link that was cut within the lock is refused.
  fields.set("seed", String(seed));
  if (cause) fields.set("cause", cause);
  if (hash) fields.set("run", hash);
  return "#" + fields;
}

/**
 * readLink throws an error that says what is wrong with a link.
 * @param {string} fragment
 * @param {Story[]} stories
 * @returns {{setup: Setup, hash: string}}
 */
export function readLink(fragment, stories) {
  if (fragment.length > MAX_LENGTH) throw new Error("it is too long");
  const { lock, scenario = "", source = "", seed, run = "", cause = "", ...rest } = Object.fromEntries(new URLSearchParams(fragment.slice(1)));
  if (lock === undefined || !/^[1-9]\d{0,8}$/.test(seed)) throw new Error("a part of it is missing");
  const story = stories.find((s) => s.name === scenario);
  if (source ? scenario : !story) throw new Error("its scenario is unknown");
  /** @type {Setup["numbers"]} */
  const numbers = {};
  for (const [name, value] of Object.entries(rest)) {
    const slider = story?.sliders.find((s) => s.name === name), ms = Number(value);
    if (!slider || !(ms >= slider.min && ms <= slider.max) || ms % slider.step) throw new Error("a number in it fits no slider");
    numbers[name] = ms;
  }
  return { setup: { lock, scenario, source, numbers, seed: Number(seed), cause }, hash: run };
}
