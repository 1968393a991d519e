import type { Environment } from '@synod/run/internal/settings';
import { maxmemoryOf } from '@synod/run/internal/settings';
import { ConfigError, readConfig } from '../config.js';

const MIB = 1 << 20;
/** Bytes of V8's heap that a node uses without any data. */
const EMPTY_HEAP_BYTES = 32 * MIB;
/** Max fraction of the rest that data may occupy. Requests may exceed it by an eighth (`MemoryLimits`), and V8 needs some room too. */
const DATA_HEAP_FRACTION = 0.7;
/** The heap as a multiple of `maxmemory`. A node that installs a snapshot holds two states, each of up to 9/8 of it. */
const HEAP_BUDGET_FACTOR = 2.5;
/** Bytes of heap for an empty node and for the buffers of its clients, whatever the budget. */
const HEAP_RESERVE_BYTES = 96 * MIB;

/** Returns the logical bytes of data that fit into a V8 heap of this size. */
export const dataBytesIn = (heapLimitBytes: number): number =>
  Math.floor(DATA_HEAP_FRACTION * Math.max(heapLimitBytes / 2, heapLimitBytes - EMPTY_HEAP_BYTES));

const heapFlagFor = (maxmemoryBytes: number): string =>
  `--max-old-space-size=${Math.ceil((HEAP_BUDGET_FACTOR * maxmemoryBytes + HEAP_RESERVE_BYTES) / MIB)}`;

/** True if the size of the heap was set when this process was started. */
export const hasHeapFlag = ({ NODE_OPTIONS = '' }: Environment): boolean =>
  /--max[-_]old[-_]space[-_]size/.test([NODE_OPTIONS, ...process.execArgv].join(' '));

/** Returns the flag that sizes a node's heap to its `maxmemory`. Returns none if that is not set, or if the operator has sized the heap. */
export const heapFlags = (configFile: string | undefined, env: Environment): readonly string[] => {
  try {
    const maxmemory = maxmemoryOf(configFile === undefined ? undefined : readConfig(configFile).redis?.maxmemory, env);
    return maxmemory === undefined || hasHeapFlag(env) ? [] : [heapFlagFor(maxmemory)];
  } catch (error) {
    // The node reports an invalid configuration itself.
    if (error instanceof ConfigError) return [];
    throw error;
  }
};
