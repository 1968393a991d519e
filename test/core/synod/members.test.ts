import {
  colocated,
  createNode,
  group,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type Node,
  RANDOM,
  SCHEDULER,
  state,
  synod,
  WALL_CLOCK,
} from '@synod/core';
import { SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { follow, part } from '../node/cluster.js';

const log = group('log', multiPaxos(), state({ initial: { count: 0 }, apply: () => 0, query: () => 0 }));
const decree = group('decree', synod<string>());

/** Real nodes in virtual time. */
class Nodes {
  readonly #scheduler = new VirtualScheduler();
  readonly #network = new MemoryNetwork();
  readonly #nodes = new Map<string, Node>();

  start(self: string, joins = false): void {
    const world = part(({ bind }) => {
      bind(SCHEDULER).toConstantValue(this.#scheduler);
      bind(WALL_CLOCK).toConstantValue(this.#scheduler);
      bind(RANDOM).toConstantValue(new SeededRandom(this.#nodes.size));
    });
    const storage = memoryStorage(new MemoryStorage());
    const node = createNode(
      { self, cluster: colocated(['a', 'b', 'c']), joins },
      world,
      memoryTransport(this.#network),
      storage,
      log,
      decree,
    );
    this.#nodes.set(self, node);
    follow(node.start$());
  }

  stop(self: string): void {
    follow(this.#at(self).stop$());
  }

  run(ms: number): void {
    this.#scheduler.runUntil(this.#scheduler.now() + ms);
  }

  change(through: string, changes: Parameters<Node['members']['change$']>[0]): void {
    const changed = follow(this.#at(through).members.change$(changes, { deadline: 30_000 }));
    for (let waited = 0; !changed.completed && changed.error === undefined && waited < 31_000; waited += 100) this.run(100);
    expect(changed).toMatchObject({ completed: true });
  }

  propose(self: string, value: string): unknown {
    const proposed = follow(this.#at(self).of(decree).propose$(value));
    this.run(6000);
    return proposed.error ?? proposed.value;
  }

  /** Replaces all members, step by step. */
  replaceAll(): void {
    for (const node of ['d', 'e', 'f']) this.start(node, true);
    this.change('a', { add: ['d', 'e'] });
    this.change('b', { remove: ['a', 'b'] });
    for (const node of ['a', 'b']) this.stop(node);
    this.change('d', { add: ['f'], remove: ['c'] });
    this.stop('c');
  }

  #at(self: string): Node {
    return this.#nodes.get(self) as Node;
  }
}

const begun = (): Nodes => {
  const nodes = new Nodes();
  for (const node of ['a', 'b', 'c']) nodes.start(node);
  nodes.run(2000);
  return nodes;
};

test('a decision survives the replacement of all members', () => {
  const nodes = begun();
  expect(nodes.propose('a', 'first')).toBe('first');
  nodes.replaceAll();
  expect(nodes.propose('f', 'second')).toBe('first');
  expect(nodes.propose('d', 'third')).toBe('first');
});

test('new members decide a value that was still undecided', () => {
  const nodes = begun();
  nodes.replaceAll();
  expect(nodes.propose('f', 'second')).toBe('second');
  expect(nodes.propose('e', 'third')).toBe('second');
});
