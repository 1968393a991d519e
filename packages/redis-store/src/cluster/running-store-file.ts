import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KvConfig } from '../config.js';

/**
 * The contents of `running.json`, which is written next to the data when one command runs all nodes of a store. A second start reads it to
 * report which store is already running.
 */
interface RunFile {
  readonly pid: number;
  /** The addresses at which the store serves Redis clients. */
  readonly redis: readonly string[];
}

const runFilePath = ({ data }: KvConfig): string => join(data, 'running.json');

export const writeRunFile = (config: KvConfig): void => {
  if (config.storage === 'memory') return;
  const redis = config.nodes.flatMap(({ redis }) => (redis === undefined ? [] : [`${redis.host}:${redis.port}`]));
  mkdirSync(config.data, { recursive: true });
  writeFileSync(runFilePath(config), JSON.stringify({ pid: process.pid, redis } satisfies RunFile));
};

/** Deletes `running.json` if this process wrote it. */
export const removeRunFile = (config: KvConfig): void => {
  if (readRunFile(config)?.pid === process.pid) rmSync(runFilePath(config), { force: true });
};

/**
 * Describes the store that is using this data directory. Call it only if the data is locked, which proves that a store is running. Returns
 * undefined if there is no `running.json`, or if its process is gone.
 */
export const describeRunningStore = (config: KvConfig): string | undefined => {
  const runFile = readRunFile(config);
  if (runFile === undefined || !isAlive(runFile.pid)) return undefined;
  const { pid, redis } = runFile;
  return `It is already running on the data in ${config.data}: PID ${pid}${redis.length === 0 ? '' : `, Redis on ${redis.join(', ')}`}. Use it, or stop it (Ctrl-C there, or kill ${pid}). To run a second store, give it a different "data" in its own file (--config)`;
};

const readRunFile = (config: KvConfig): RunFile | undefined => {
  try {
    return JSON.parse(readFileSync(runFilePath(config), 'utf8')) as RunFile;
  } catch {
    return undefined;
  }
};

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};
