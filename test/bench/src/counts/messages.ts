import type { MultiPaxosSettings, PartitionLayout } from '@synod/core';

/** A partitioned counter on three nodes over TCP. */
export interface Counters {
  readonly kind: 'counters';
  readonly layout: number | PartitionLayout;
  readonly storage: 'file' | 'memory';
  /** Time in ms for which each command blocks its thread, without using the CPU. */
  readonly blockMs?: number;
  readonly settings?: MultiPaxosSettings;
}

/** The bare loop over plain TCP. */
export interface BareTcp {
  readonly kind: 'bare';
  readonly bytes: number;
}

/** The argument of a member process. */
export interface MemberOptions {
  readonly system: Counters | BareTcp;
  readonly index: number;
  readonly ports: readonly number[];
  readonly directory: string;
}

/** One of the three members, inside its process. */
export interface Member {
  /** Waits until the cluster serves, and returns the index of the member that should receive the commands. */
  connect(): Promise<number>;
  submit(): Promise<unknown>;
}

/** Totals since the start of a process. */
export interface Usage {
  readonly cpuMicroseconds: number;
  readonly writeCalls: number;
}

export interface FixedLoad {
  readonly callers: number;
  readonly commands: number;
}

/** The requests that a member process answers. */
export interface MemberCalls {
  connect(): Promise<number>;
  run(load: FixedLoad): Promise<void>;
  usage(): Promise<Usage>;
}
