import type { StateMachine } from '@synod/core';
import { type StateMachineUnderTest, stateMachineSuite, type TestRunner } from '@synod/core/testing';
import { describe, expect, it, test } from 'vitest';
import { deferredMachine } from '../../packages/core/src/replication/lazily-opened-machine.js';
import { type Bug, MachineDisk, MachineOnDisk } from '../simulator/src/machine-on-disk.js';

/** Each command adds an item, and returns its index. */
class List implements StateMachine<string, number, 'all', readonly string[]> {
  #items: string[] = [];

  apply(item: string): number {
    return this.#items.push(item) - 1;
  }

  query(): readonly string[] {
    return this.#items;
  }

  digest(): string {
    return this.#items.join();
  }

  snapshot(): Iterable<Uint8Array> {
    return [new TextEncoder().encode(JSON.stringify(this.#items))];
  }

  restore(pieces: Iterable<Uint8Array>): void {
    const [piece] = pieces;
    this.#items = JSON.parse(new TextDecoder().decode(piece)) as string[];
  }
}

const lists = (bug?: Bug): StateMachineUnderTest<string, number, 'all', readonly string[]> => ({
  name: 'a list on disk',
  commands: [...'abcdefghij'],
  queries: ['all'],
  create: () => {
    const disk = new MachineDisk();
    return { open: () => new MachineOnDisk(new List(), disk, bug), crash: (how) => disk.crash(how), remove: () => {} };
  },
});

stateMachineSuite({ describe, it }, lists());
stateMachineSuite(
  { describe, it },
  { ...lists(), name: 'a deferred list', wrap: (machine) => deferredMachine(machine, () => machine) as typeof machine },
);

/** Runs the suite now, and returns the names of the rules that were broken. */
const brokenBy = async (subject: ReturnType<typeof lists>): Promise<readonly string[]> => {
  const rules: [name: string, body: () => Promise<void>][] = [];
  const runner: TestRunner = { describe: (_, body) => body(), it: (name, body) => void rules.push([name, body]) };
  stateMachineSuite(runner, subject);
  const broken: string[] = [];
  for (const [name, body] of rules)
    await body().catch(() => {
      broken.push(name);
    });
  return broken;
};

const CRASH = 'is unchanged by a crash at any moment';
const GIVES = 'transfers a consistent snapshot to another node while commands continue';
const GOES_BACK = 'reverts to its own log if it crashes between installing a snapshot and the next checkpoint';

test.each<[Bug, string]>([
  ['executes what comes again', CRASH],
  ['does not sync', CRASH],
  ['forgets before it is saved', CRASH],
  ['forgets what is still to come again', CRASH],
  ['tells digests of what is still to come again', CRASH],
  ['removes the old file at once', GOES_BACK],
  ['begins its file anew before it is used', 'is unchanged by a start that fails before the checkpoint is read'],
  ['shows later commands', GIVES],
  ['gives no results with its state', GIVES],
])('the suite finds a machine that %s', async (bug, rule) => {
  expect(await brokenBy(lists(bug))).toContain(rule);
});

test('the suite finds a wrapper that hides a capability', async () => {
  const wrap = (machine: List): StateMachine<string, number, 'all', readonly string[]> => ({
    apply: (item) => machine.apply(item),
    query: () => machine.query(),
    snapshot: () => machine.snapshot(),
    restore: (pieces) => machine.restore(pieces),
  });
  const create = () => ({ open: () => new List(), crash: () => {}, remove: () => {} });
  expect(await brokenBy({ ...lists(), create, wrap })).toEqual(['keeps its optional capabilities behind wrappers and after a restart']);
});
