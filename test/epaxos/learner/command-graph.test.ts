import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Command, NO_OP } from '../../../packages/epaxos/src/command.js';
import { emptyPrefixes, extendTo, type Prefixes } from '../../../packages/epaxos/src/instance-numbering.js';
import { CommandGraph } from '../../../packages/epaxos/src/learner/command-graph.js';

const MEMBERS = 3;
const command: Command = { ...NO_OP, type: 'command' };

interface Decision {
  readonly instance: number;
  readonly dependencies: Prefixes;
}

/** Returns the execution order if the decisions arrive in the given order. */
const executedOf = (decisions: readonly Decision[], graph = new CommandGraph(MEMBERS)): readonly number[] => {
  const executed: number[] = [];
  for (const { instance, dependencies } of decisions) graph.addDecision(instance, { command, dependencies }, (at) => executed.push(at));
  return executed;
};

const decision = (instance: number, ...dependencies: number[]): Decision => ({ instance, dependencies });

test('a command waits for its transitive dependencies', () => {
  const [first, second, third] = [decision(0, 0, 0, 0), decision(1, 1, 0, 0), decision(2, 0, 1, 0)];
  expect(executedOf([third, second])).toEqual([]);
  expect(executedOf([third, second, first])).toEqual([0, 1, 2]);
});

test('a cycle is executed in instance order, regardless of the order of decisions', () => {
  const cycle = [decision(0, 0, 1, 0), decision(1, 0, 0, 1), decision(2, 1, 0, 0)];
  expect(executedOf(cycle)).toEqual([0, 1, 2]);
  expect(executedOf(cycle.toReversed())).toEqual([0, 1, 2]);
});

test('a cycle is executed in instance order, wherever the search enters it', () => {
  // 3 waits for 0, which waits for 2 alone; 1 and 2 wait for each other.
  const [one, two, zero, three] = [decision(1, 0, 0, 1), decision(2, 0, 1, 0), decision(0, 0, 0, 1), decision(3, 1, 0, 0)];
  expect(executedOf([one, two, zero, three])).toEqual([1, 2, 0, 3]);
  expect(executedOf([three, zero, two, one])).toEqual([1, 2, 0, 3]);
});

test('a cycle of ten thousand commands does not overflow the stack', () => {
  const all = Array.from({ length: 10_000 }, (_, instance) => decision(instance, 3334, 3333, 3333));
  expect(executedOf(all)).toHaveLength(10_000);
});

test('the work per decision is constant if decisions arrive grouped by owner', () => {
  const count = 3000;
  let reads = 0;
  const graph = new CommandGraph(MEMBERS);
  let executed = 0;
  for (let owner = 0; owner < MEMBERS; owner++)
    for (let instance = owner; instance < count; instance += MEMBERS) {
      // Each instance depends on all earlier ones.
      const dependencies = emptyPrefixes(MEMBERS).map((_, place) => Math.ceil((instance - place) / MEMBERS));
      const decided = {
        command,
        get dependencies() {
          reads++;
          return dependencies;
        },
      };
      graph.addDecision(instance, decided, () => executed++);
    }
  expect(executed).toBe(count);
  expect(reads).toBeLessThan(20 * count);
});

test('after a snapshot is restored, only the decided commands that it lacks are executed', () => {
  const graph = new CommandGraph(MEMBERS);
  expect(executedOf([decision(3, 1, 0, 0), decision(5, 0, 0, 1)], graph)).toEqual([]);
  graph.restore([1, 0, 0], [5]);
  const executed: number[] = [];
  graph.resume((instance) => executed.push(instance));
  expect(executed).toEqual([3]);
  expect(graph.executed).toEqual([2, 0, 0]);
  expect(graph.beyond).toEqual([5]);
});

/** Instances with an edge between every pair, as for commands that all interfere. */
const interfering = fc.array(fc.nat({ max: 2 ** 30 }), { minLength: 1, maxLength: 24 }).map((draws) => {
  const all = draws.map((_, instance) => ({ instance, dependencies: emptyPrefixes(MEMBERS) }));
  for (const one of all)
    for (const other of all.slice(one.instance + 1))
      if ((((draws[one.instance] as number) >> (other.instance % 30)) & 1) === 1) extendTo(one.dependencies, other.instance);
      else extendTo(other.dependencies, one.instance);
  // Limit the dependencies to instances that exist.
  const known = emptyPrefixes(MEMBERS);
  for (const { instance } of all) extendTo(known, instance);
  return all.map(({ instance, dependencies }) => ({
    instance,
    dependencies: dependencies.map((count, i) => Math.min(count, known[i] as number)),
  }));
});

const draws = fc.iterator(fc.nat({ max: 1000 }), { minLength: Infinity });
const shuffled = <T>(all: readonly T[], by: IterableIterator<number>): readonly T[] =>
  all
    .map((one) => ({ one, at: by.next().value as number }))
    .toSorted((a, b) => a.at - b.at)
    .map(({ one }) => one);

test('commands that all interfere are executed in the same order, regardless of the order of decisions', async () => {
  await fc.assert(
    fc.property(interfering, draws, (all, by) => {
      const order = executedOf(all);
      expect(order).toHaveLength(all.length);
      expect(executedOf(shuffled(all, by))).toEqual(order);
    }),
    { numRuns: 300 },
  );
});

test('a node that restores a snapshot midway executes the remaining commands in that same order', async () => {
  await fc.assert(
    fc.property(interfering, draws, (all, by) => {
      const order = executedOf(all);
      const [own, other] = [new CommandGraph(MEMBERS), new CommandGraph(MEMBERS)];
      const some = (): readonly Decision[] => shuffled(all, by).slice(0, (by.next().value as number) % (all.length + 1));
      const known = some();
      executedOf(known, own);
      const executed = [...executedOf(some(), other)];
      own.restore(other.executed, other.beyond);
      own.resume(
        (instance) => executed.push(instance),
        known.map(({ instance, dependencies }) => [instance, { command, dependencies }]),
      );
      expect([...executed, ...executedOf(shuffled(all, by), own)]).toEqual(order);
    }),
    { numRuns: 300 },
  );
});
