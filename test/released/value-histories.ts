import type * as Core from '@synod/core';
import type { ContainerModule } from 'inversify';
import { type Command, dump, execute, initialOf } from '../support/random-programs.js';
import { LogBuilder, type Release, ReplicaDriver } from '../support/replica-driver.js';
import { legacyReader } from './legacy-reader.js';

/** A program and the commands that it is given. */
export interface History {
  readonly kinds: readonly number[];
  readonly filler: number;
  readonly isEntries: boolean;
  readonly slots: readonly (readonly Command[])[];
  /** The number of batches before version 2 begins, if it does. */
  readonly migratesAfter?: number | undefined;
  /** The number of entries in the snapshot. */
  readonly snapshotAt: number;
}

/** The results that callers observed. */
export interface Observed {
  /** For each slot: the commands that threw, and the results in base64. */
  readonly results: readonly string[];
  readonly value: string;
}

/** The results of a history in one release. */
export interface Recording {
  readonly history: History;
  readonly format: number;
  readonly fromStart: Observed;
  /** In base64. */
  readonly snapshot: readonly string[];
  readonly fromSnapshot: Observed;
}

/** `entries` exists since 3ac3ade5. */
export type Build = Release & Pick<typeof Core, 'state' | 'entries'>;

export const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

const programOf = ({ state, entries }: Build, { kinds, filler, isEntries, migratesAfter }: History): ContainerModule => {
  const rules = { apply: execute, ...legacyReader(state, (value: object, what: 'identities' | 'contents') => dump(value, what)) };
  const initial = initialOf(kinds, filler);
  const first = state({ ...rules, initial: (isEntries ? entries(initial) : initial) as object });
  if (migratesAfter === undefined) return first;
  const migrate = (old: object): object => (isEntries ? old : { old, added: initialOf(kinds, 0) });
  return state({ ...rules, version: 2, before: first, migrate });
};

export const driverOf = (build: Build, history: History): ReplicaDriver => new ReplicaDriver(build, programOf(build, history));

export const logOf = (build: Build, { slots, migratesAfter }: History, format: number): LogBuilder => {
  const log = new LogBuilder(build);
  log.barrier(format);
  log.open();
  for (const [i, commands] of slots.entries()) {
    if (i === migratesAfter) log.barrier(format, 2);
    log.batch(commands);
  }
  return log;
};

/** Executes the rest of the log. */
export const observe = (driver: ReplicaDriver, { entries }: LogBuilder): Observed => ({
  results: entries.slice(driver.replica.next).map((entry) => {
    const { threw, results } = driver.execute(entry);
    return `${threw} ${results === undefined ? '' : base64(results)}`;
  }),
  value: driver.query('identities') as string,
});

export const restored = (build: Build, history: History, snapshot: readonly string[]): ReplicaDriver => {
  const driver = driverOf(build, history);
  driver.replica.restore(snapshot.map((piece) => Buffer.from(piece, 'base64')));
  return driver;
};
