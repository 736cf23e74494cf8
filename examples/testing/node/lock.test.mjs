import { execFileSync } from "node:child_process";
import test from "node:test";

test("lock", () => {
  const env = { ...process.env, SIMRUN_NODE: process.execPath };
  execFileSync("simrun", ["all", "-strategy", "lock.mjs", "-q"], { env, stdio: "inherit" });
});
