import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Command, NO_OP } from '../../packages/epaxos/src/command.js';
import { emptyPrefixes, extendTo, type Prefixes } from '../../packages/epaxos/src/instance-numbering.js';
import { CommandGraph } from '../../packages/epaxos/src/learner/command-graph.js';

const MEMBERS = 3;
const command: Command = { ...NO_OP, type: 'command' };

interface Decision {
  readonly instance: number;
  readonly dependencies: Prefixes;
}

/** What is executed, in order, if decisions come in this one. */
const executedOf = (decisions: readonly Decision[], graph = new CommandGraph(MEMBERS)): readonly number[] => {
  const executed: number[] = [];
  for (const { instance, dependencies } of decisions) graph.decided(instance, { command, dependencies }, (at) => executed.push(at));
  return executed;
};

const decision = (instance: number, ...dependencies: number[]): Decision => ({ instance, dependencies });

test('a command waits for all that it depends on, and for what these depend on', () => {
  const [first, second, third] = [decision(0, 0, 0, 0), decision(1, 1, 0, 0), decision(2, 0, 1, 0)];
  expect(executedOf([third, second])).toEqual([]);
  expect(executedOf([third, second, first])).toEqual([0, 1, 2]);
});

test('what depends on each other is executed in the order of the instances, whatever was decided first', () => {
  const circle = [decision(0, 0, 1, 0), decision(1, 0, 0, 1), decision(2, 1, 0, 0)];
  expect(executedOf(circle)).toEqual([0, 1, 2]);
  expect(executedOf(circle.toReversed())).toEqual([0, 1, 2]);
});

test('a circle is executed in the order of the instances, from wherever it is come upon', () => {
  // 3 waits for 0, which waits for 2 alone; 1 and 2 wait for each other.
  const [one, two, zero, three] = [decision(1, 0, 0, 1), decision(2, 0, 1, 0), decision(0, 0, 0, 1), decision(3, 1, 0, 0)];
  expect(executedOf([one, two, zero, three])).toEqual([1, 2, 0, 3]);
  expect(executedOf([three, zero, two, one])).toEqual([1, 2, 0, 3]);
});

test('a circle of ten thousand commands is no matter of the stack', () => {
  const all = Array.from({ length: 10_000 }, (_, instance) => decision(instance, 3334, 3333, 3333));
  expect(executedOf(all)).toHaveLength(10_000);
});

test('decisions that come one owner after the other take a few looks each, however many they are', () => {
  const count = 3000;
  let looks = 0;
  const graph = new CommandGraph(MEMBERS);
  let executed = 0;
  for (let owner = 0; owner < MEMBERS; owner++)
    for (let instance = owner; instance < count; instance += MEMBERS) {
      // All that came before it.
      const dependencies = emptyPrefixes(MEMBERS).map((_, place) => Math.ceil((instance - place) / MEMBERS));
      const decided = {
        command,
        get dependencies() {
          looks++;
          return dependencies;
        },
      };
      graph.decided(instance, decided, () => executed++);
    }
  expect(executed).toBe(count);
  expect(looks).toBeLessThan(20 * count);
});

test('a state that is taken over has what it says, and what was decided besides is executed on top', () => {
  const graph = new CommandGraph(MEMBERS);
  expect(executedOf([decision(3, 1, 0, 0), decision(5, 0, 0, 1)], graph)).toEqual([]);
  graph.restore([1, 0, 0], [5]);
  const executed: number[] = [];
  graph.resume((instance) => executed.push(instance));
  expect(executed).toEqual([3]);
  expect(graph.executed).toEqual([2, 0, 0]);
  expect(graph.beyond).toEqual([5]);
});

/** Instances, of which each two have an edge one way or the other, as commands that all interfere do. */
const interfering = fc.array(fc.nat({ max: 2 ** 30 }), { minLength: 1, maxLength: 24 }).map((draws) => {
  const all = draws.map((_, instance) => ({ instance, dependencies: emptyPrefixes(MEMBERS) }));
  for (const one of all)
    for (const other of all.slice(one.instance + 1))
      if ((((draws[one.instance] as number) >> (other.instance % 30)) & 1) === 1) extendTo(one.dependencies, other.instance);
      else extendTo(other.dependencies, one.instance);
  // An owner has only so many instances.
  const known = emptyPrefixes(MEMBERS);
  for (const { instance } of all) extendTo(known, instance);
  return all.map(({ instance, dependencies }) => ({
    instance,
    dependencies: dependencies.map((count, i) => Math.min(count, known[i] as number)),
  }));
});

const draws = fc.infiniteStream(fc.nat({ max: 1000 }));
const shuffled = <T>(all: readonly T[], by: IterableIterator<number>): readonly T[] =>
  all
    .map((one) => ({ one, at: by.next().value as number }))
    .toSorted((a, b) => a.at - b.at)
    .map(({ one }) => one);

test('commands that all interfere are executed in one order, in whatever order they are decided', () => {
  fc.assert(
    fc.property(interfering, draws, (all, by) => {
      const order = executedOf(all);
      expect(order).toHaveLength(all.length);
      expect(executedOf(shuffled(all, by))).toEqual(order);
    }),
    { numRuns: 300 },
  );
});

test('and who takes over the state of another on the way executes the rest in that order, what it had executed before included', () => {
  fc.assert(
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
