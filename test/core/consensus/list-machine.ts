import { msgpack, type StateMachine } from '@synod/core';
import { decodeCommands } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { type Entry, EntryType } from '../../../packages/core/src/replication/log/entry.js';
import { VersionedMachine } from '../../../packages/core/src/replication/versioned-machine.js';

/** Keeps the commands in the order in which they were applied; a query answers with them all. */
export class Listing implements StateMachine<string, number, unknown, string[]> {
  applied: string[] = [];

  /** `isBad`: whether it throws at a command, once that has done something. */
  constructor(
    private readonly isBad: (command: string) => boolean = () => false,
    private readonly suffix = '',
  ) {}

  apply(command: string): number {
    const length = this.applied.push(command + this.suffix);
    if (this.isBad(command)) throw new Error(`bad ${command}`);
    return length;
  }
  query(): string[] {
    return this.applied;
  }
  snapshot(): Iterable<Uint8Array> {
    return [msgpack().encode(this.applied)];
  }
  restore(pieces: Iterable<Uint8Array>): void {
    for (const piece of pieces) this.applied = msgpack<string[]>().decode(piece);
  }
}

/** The same in versions up to this one: from the second on, each adds its number to the commands. */
export const versionedListing = (newest: number): StateMachine =>
  new VersionedMachine([
    { version: 1, create: () => new Listing() as StateMachine },
    ...Array.from({ length: newest - 1 }, (_, i) => ({
      version: i + 2,
      create: (before?: StateMachine) => {
        const now = new Listing(undefined, String(i + 2));
        now.applied = [...((before as Listing | undefined)?.applied ?? [])];
        return now as StateMachine;
      },
    })),
  ]);

/** `no-op`, `open`, or the commands of a batch. */
export const textOf = ({ type, payload }: Entry): string => {
  if (type === EntryType.Noop) return 'no-op';
  if (type === EntryType.Tick) return 'tick';
  if (type === EntryType.Open) return 'open';
  if (type === EntryType.Barrier) return 'barrier';
  return decodeCommands(payload)
    .map((command) => msgpack<string>().decode(command))
    .join(' ');
};
