import { msgpack, type StateMachine } from '@synod/core';
import { decodeCommands } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { type Entry, EntryType } from '../../../packages/core/src/replication/log/entry.js';
import { VersionedMachine } from '../../../packages/core/src/replication/versioned-machine.js';

/** A state machine that appends each command to a list. A query returns the list. */
export class ListMachine implements StateMachine<string, number, unknown, string[]> {
  applied: string[] = [];

  /** The machine throws after appending a command for which `isBad` returns true. */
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

/** Returns a list machine with versions 1 to `newest`. From version 2 on, each appends its number to every command. */
export const versionedListMachine = (newest: number): StateMachine =>
  new VersionedMachine([
    { version: 1, create: () => new ListMachine() as StateMachine },
    ...Array.from({ length: newest - 1 }, (_, i) => ({
      version: i + 2,
      create: (migration?: { readonly before: StateMachine }) => {
        const now = new ListMachine(undefined, String(i + 2));
        now.applied = [...((migration?.before as ListMachine | undefined)?.applied ?? [])];
        return now as StateMachine;
      },
    })),
  ]);

/** Returns the type of an entry, or the commands of a batch. */
export const textOf = ({ type, payload }: Entry): string => {
  if (type === EntryType.Noop) return 'no-op';
  if (type === EntryType.Tick) return 'tick';
  if (type === EntryType.Open) return 'open';
  if (type === EntryType.Barrier) return 'barrier';
  return decodeCommands(payload)
    .map((command) => msgpack<string>().decode(command))
    .join(' ');
};
