// The types of an adapter, and check() for a test. docs/python-node-java.md in this folder describes them.

/** The settings from which an adapter builds its lock. Times are in milliseconds. */
export interface Env {
  host: string;
  port: number;
  db: number;
  url: string;
  key: string;
  owner: string;
  lease: number;
  renew: number;
  ports: number[];
  sentinelPort: number;
  replicaPort: number;
}

/** What you need of the guarantee, each such as "10s". */
export interface Thresholds {
  pause?: string;
  outage?: string;
  clockJump?: string;
  wait?: string;
  hang?: string;
  data?: string;
}

/** The type of an adapter's options. A time without a unit is in milliseconds. */
export interface Options {
  accept?: readonly string[];
  lease?: string | number;
  maxWork?: string | number;
  maxHold?: string | number;
  thresholds?: Thresholds;
  quorum?: boolean;
  sentinelPorts?: readonly number[];
  sentinelGroup?: string;
  reentrant?: boolean;
  permits?: number;
  claim?: boolean;
  keeps?: readonly string[];
  watches?: readonly string[];
  bySections?: boolean;
  silentRelease?: boolean;
  allowFiles?: readonly string[];
}

/** Yes is true, 1 or "OK". No is false, 0 or nothing. */
export type Answer = boolean | number | string | null | undefined;

/** What makeLock returns. It needs run, or release with acquire or tryAcquire. */
export interface Lock {
  run?: (work: (stop?: unknown) => Promise<void>, timeout: number, signal: AbortSignal) => unknown;
  acquire?: (timeout: number, signal: AbortSignal) => Answer | Promise<Answer>;
  tryAcquire?: () => Answer | Promise<Answer>;
  release?: () => unknown;
  lost?: () => Answer;
  held?: () => Answer | Promise<Answer>;
  fence?: () => unknown;
  extend?: (time: number) => unknown;
  close?: () => unknown;
}

/**
 * Runs `simrun test` with this Node, and rejects with the report unless the lock passes.
 * The flags "-scenario", NAME run only that scenario. The test's signal ends simrun at a timeout.
 */
export function check(adapter: string | URL, options?: { flags?: readonly string[]; signal?: AbortSignal }): Promise<void>;
