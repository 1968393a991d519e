import { decorate } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import type { Invariant, NetworkConditions, NodeParts } from '@synod/core/simulation';
import { filter } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { type ClusterSetting, cluster } from './cluster.js';

/** The commands that build the state: 4 MB, which are transferred in fragments of at most 256 KiB. */
const COMMANDS = 200;
const COMMAND_BYTES = 20_000;
const MIN_FRAGMENTS = 16;

/** Loses, duplicates and delays frames, each at the given rate. Duplicates and delayed frames arrive up to a second late. */
const lossy = (perMille: number): NetworkConditions => ({
  delay: between(1, 4),
  late: between(1, 1000),
  loss: perMille,
  duplication: perMille,
  reordering: perMille,
});

/** Creates a cluster in which node c is down while the state grows beyond the log that the other nodes retain. */
const withLaggingNode = (setting: ClusterSetting) => {
  /** The donor of each fragment that c received, and the commands that c executed itself. */
  const fragments: string[] = [];
  const executed = new Set<string>();
  /** The number of further fragments that reach the learner of c. Later ones are dropped. */
  let passes = Number.POSITIVE_INFINITY;
  const countFragments = ({ id }: NodeParts) =>
    id === 'c'
      ? [
          decorate('learner', (actor) => (mailbox$, context) => {
            const counted$ = mailbox$.pipe(
              filter(({ from, message }) => {
                if (message.kind !== 'snapshotFragment') return true;
                if (passes-- <= 0) return false;
                fragments.push(from.node);
                return true;
              }),
            );
            return actor(counted$, context);
          }),
        ]
      : [];
  const watched: Invariant = {
    name: 'executed by c',
    watch: () => ({
      applied: ({ node, op }) => {
        if (node === 'c') executed.add(op);
      },
    }),
  };
  // Each command is a batch, and has a slot, of its own.
  const small = { snapshot: { slots: 100, bytes: 1 << 20 }, tail: 10, batchBytes: COMMAND_BYTES };
  const simulated = cluster({ settings: small, network: lossy(0), parts: countFragments, invariants: [watched], ...setting });
  const { world, clients, events, status, leaders } = simulated;
  const workload = clients({ clients: 0, deadline: 600_000 });
  world.boot();
  expect(world.runUntil(() => leaders().length === 1 && simulated.ids.every((id) => status(id).formed), 5000)).toBe(true);
  world.crash('c');
  /** Appends commands until the other nodes have truncated most of the log. */
  const grow = (): void => {
    for (let i = 0; i < COMMANDS; i++) workload.invokeOnce('a', { op: 'append', arg: `${i} ${'x'.repeat(COMMAND_BYTES)}` });
    const forgot = (id: string) => Number(status(id).truncatedBelow) > COMMANDS / 2;
    expect(world.runUntil(() => forgot('a') && forgot('b') && world.agrees(['a', 'b']), 5000)).toBe(true);
    expect(world.host('a').replica.count).toBeGreaterThanOrEqual(COMMANDS);
  };
  /** Returns the events `snapshot transfer` or `snapshot installed`. */
  const eventsNamed = (name: string) => events.flatMap(({ event }) => (event.event === name ? [event] : []));
  const transfers = () => eventsNamed('snapshot transfer').map(({ from }) => from);
  const installs = () => eventsNamed('snapshot installed').map(({ from }) => from);
  /** Starts c, blocks the transfer about halfway until `resume` is called, and returns the donor. */
  const halfway = (): string => {
    passes = MIN_FRAGMENTS / 2;
    world.restart('c');
    expect(world.runUntil(() => passes <= 0, 10_000)).toBe(true);
    expect(installs()).toEqual([]);
    return fragments.at(-1) as string;
  };
  const resume = (): void => {
    passes = Number.POSITIVE_INFINITY;
  };
  return { ...simulated, resume, workload, grow, fragments, executed, eventsNamed, transfers, installs, halfway };
};

describe('a node that is behind the truncated log of the other nodes', () => {
  test.each([
    [0, 1000],
    [10, 5000],
    [50, 10_000],
  ])('installs a snapshot with %i per mille of frames lost, duplicated and delayed, within %i ms', (perMille, within) => {
    for (let seed = 1; seed <= 2; seed++) {
      const { world, grow, fragments, executed, installs } = withLaggingNode({ seed });
      grow();
      world.network.conditions = lossy(perMille);
      world.restart('c');
      expect([seed, world.runUntil(() => world.agrees(), within)]).toEqual([seed, true]);
      expect(installs()).toHaveLength(1);
      expect(fragments.length).toBeGreaterThanOrEqual(MIN_FRAGMENTS);
      expect([...executed]).toEqual([]);
      world.conclude();
    }
  });

  test('installs a snapshot while the state keeps changing', () => {
    const { world, grow, workload, clients, halfway, resume, installs } = withLaggingNode({ seed: 1 });
    grow();
    world.network.conditions = lossy(10);
    const load = clients({ think: between(0, 20) });
    halfway();
    expect(world.runUntil(() => load.count('done') > 20, 5000)).toBe(true);
    resume();
    expect(world.runUntil(() => installs().length > 0, 5000)).toBe(true);
    load.stop();
    expect(world.runUntil(() => load.pending === 0 && world.agrees(), 2000)).toBe(true);
    expect(world.host('c').replica.count).toBeGreaterThan(workload.count('done'));
    world.conclude();
  });

  test('installs only one snapshot, regardless of how much is written during the transfer', () => {
    for (let seed = 1; seed <= 2; seed++) {
      const { world, grow, workload, halfway, resume, installs, executed } = withLaggingNode({ seed });
      grow();
      const donor = halfway();
      // The other nodes now write more than the log tail that they retain for lagging nodes.
      for (const other of ['a', 'b']) world.network.cut('c', other);
      for (let i = 0; i < COMMANDS / 2; i++) workload.invokeOnce(donor, { op: 'append', arg: `later ${i} ${'x'.repeat(COMMAND_BYTES)}` });
      expect(world.runUntil(() => workload.pending === 0, 2000)).toBe(true);
      world.network.heal();
      resume();
      expect([seed, world.runUntil(() => world.agrees(), 5000)]).toEqual([seed, true]);
      expect([installs(), executed.size]).toEqual([[donor], COMMANDS / 2]);
      world.conclude();
    }
  });

  test('keeps the installed snapshot through an immediate power cut, or fetches it again', () => {
    for (let seed = 1; seed <= 2; seed++) {
      const { world, grow, installs } = withLaggingNode({ seed });
      grow();
      world.restart('c');
      expect(world.runUntil(() => installs().length > 0, 5000, 1)).toBe(true);
      world.runFor(world.random.below(40));
      world.crash('c');
      world.runFor(10);
      world.restart('c');
      expect([seed, world.runUntil(() => world.agrees(), 5000)]).toEqual([seed, true]);
      world.conclude();
    }
  });

  test('switches to another donor within 10 s if the donor crashes during the transfer', () => {
    for (let seed = 1; seed <= 2; seed++) {
      const { world, grow, halfway, resume, transfers, installs } = withLaggingNode({ seed });
      grow();
      world.network.conditions = lossy(10);
      const donor = halfway();
      const other = donor === 'a' ? 'b' : 'a';
      world.crash(donor);
      resume();
      expect([seed, world.runUntil(() => world.agrees([other, 'c']), 10_000)]).toEqual([seed, true]);
      expect([transfers(), installs()]).toEqual([[donor, other], [other]]);
      world.restart(donor);
      expect(world.runUntil(() => world.agrees(), 5000)).toBe(true);
      world.conclude();
    }
  });

  test('restarts the transfer within 10 s, without mixing fragments, if its only donor restarts with a newer state', () => {
    // In some histories the donor offers its state again before it has executed a new command. The test needs two histories in which it
    // does not.
    for (let seed = 1, changed = 0; changed < 2; seed++) {
      expect(seed).toBeLessThanOrEqual(10);
      const { world, grow, workload, halfway, resume, eventsNamed } = withLaggingNode({ seed });
      grow();
      world.network.conditions = lossy(50);
      world.crash('b');
      expect(halfway()).toBe('a');
      world.crash('a');
      resume();
      world.restart('a');
      expect(world.runUntil(() => world.host('a').replica.count > 0, 1000)).toBe(true);
      for (let i = 0; i < 50; i++) workload.invokeOnce('a');
      expect([seed, world.runUntil(() => workload.pending === 0 && world.agrees(['a', 'c']), 10_000)]).toEqual([seed, true]);
      const [first, second] = eventsNamed('snapshot transfer').map(({ next }) => Number(next)) as [number, number];
      if (second > first) changed++;
      expect(eventsNamed('snapshot installed').map(({ next }) => Number(next) >= second)).toEqual([true]);
      world.restart('b');
      expect(world.runUntil(() => world.agrees(), 5000)).toBe(true);
      world.conclude();
    }
  });
});

describe('a command that was executed while a node was down', () => {
  test('returns its original result when it is retried at that node, after the node has installed a snapshot and become leader', () => {
    const { world, grow, workload, leaders, installs, executed } = withLaggingNode({ seed: 1, others: ['x'] });
    workload.invokeOnce('x', { op: 'append', arg: 'the first' });
    expect(world.runUntil(() => workload.pending === 0, 5000)).toBe(true);
    // No node that executes the command can reply to the client.
    for (const node of ['a', 'b']) world.network.cut(node, 'x');
    workload.invokeOnce('x', { op: 'append', arg: 'the retried' });
    expect(world.runUntil(() => world.host('a').replica.count === 2, 5000)).toBe(true);
    grow();
    world.network.conditions = lossy(10);
    world.restart('c');
    expect(world.runUntil(() => installs().length > 0, 5000)).toBe(true);
    while (leaders()[0] !== 'c') {
      const [leader] = leaders() as [string];
      world.crash(leader);
      expect(world.runUntil(() => leaders().length === 1, 10_000)).toBe(true);
      world.restart(leader);
      world.runFor(100);
    }
    expect(world.runUntil(() => workload.pending === 0, 5000)).toBe(true);
    expect(workload.operations[1]).toMatchObject({ arg: 'the retried', outcome: 'done', result: 1 });
    expect([...executed]).toEqual([]);
    expect(world.runUntil(() => world.agrees(['a', 'b', 'c']), 5000)).toBe(true);
    expect(world.host('c').replica.count).toBe(COMMANDS + 2);
  });
});
