import {
  colocated,
  createNode,
  group,
  majority,
  OverloadedError,
  type ProtocolPart,
  QueryError,
  quorums,
  RefusedError,
  type ReplicatedClient,
  type StateMachinePart,
  StoppedError,
  stateMachine,
  UnknownOutcomeError,
} from '@synod/core';
import { simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { describe, expect, test } from 'vitest';
import { follow } from '../core/node/cluster.js';
import { TotalsCluster, totals } from './totals-cluster.js';

const THREE = colocated(['a', 'b', 'c']);

/** Options that every such protocol has. */
interface Limits {
  readonly callers?: number;
  readonly commandBytes?: number;
}

type Protocol = <Command, Result, Query, Answer>(
  machine: StateMachinePart<Command, Result, Query, Answer>,
  limits?: Limits,
) => ProtocolPart<ReplicatedClient<Command, Result, Query, Answer>>;

/** What callers are told must be the same of all protocols that execute a state machine themselves. */
export const tellsCallers = (protocol: Protocol): void => {
  const begun = (limits?: Limits) => new TotalsCluster(protocol(totals, limits), THREE).begun();

  describe('a caller', () => {
    test('is told an unknown outcome where no majority answers, and a retry finds it out without a second time', () => {
      const cluster = begun();
      const earlier = cluster.add('a', 'x', 1);
      cluster.run(100);
      expect(earlier.value).toBe(1);
      for (const node of ['b', 'c']) cluster.world.crash(node);
      const call = cluster.add('a', 'x', 1, 500);
      cluster.run(600);
      expect(call.error).toBeInstanceOf(UnknownOutcomeError);
      const again = follow((call.error as UnknownOutcomeError<number>).retry$());
      for (const node of ['b', 'c']) cluster.world.restart(node);
      cluster.run(5000);
      expect(again.value).toBe(2);
      const read = cluster.read('b', 'x');
      cluster.run(100);
      expect(read.value).toBe(2);
    });

    test('is refused while too many wait', () => {
      const cluster = begun({ callers: 2 });
      const calls = [1, 2, 3].map(() => cluster.add('a', 'x'));
      cluster.run(100);
      expect(calls.map(({ value }) => value)).toEqual([1, 2, undefined]);
      expect(calls[2]?.error).toBeInstanceOf(OverloadedError);
      const next = cluster.add('a', 'x');
      cluster.run(100);
      expect(next.value).toBe(3);
    });

    test('is refused a command that is too large', () => {
      expect(begun({ commandBytes: 1000 }).add('a', 'x'.repeat(2000)).error).toBeInstanceOf(RefusedError);
    });

    test('is told what a query has thrown, and the nodes go on', () => {
      const cluster = begun();
      const read = cluster.read('a', 'nobody');
      cluster.run(100);
      expect(read.error).toEqual(new QueryError('nobody has no total'));
      expect(THREE.nodes.every((node) => cluster.world.host(node).running)).toBe(true);
    });

    test('is told that its node stops', () => {
      const cluster = begun();
      const [call, read] = [cluster.add('a', 'x'), cluster.read('a', 'x')];
      cluster.run(1);
      cluster.world.host('a').node?.stop$().subscribe();
      cluster.run(100);
      expect(call.error).toBeInstanceOf(UnknownOutcomeError);
      expect(read.error).toBeInstanceOf(StoppedError);
    });
  });

  describe('refuses', () => {
    const booted = (...parts: Parameters<typeof group> extends [string, ...infer Parts] ? Parts : never) => {
      const create = (life: Parameters<ConstructorParameters<typeof World>[0]['create']>[0]) =>
        createNode({ self: 'a', cluster: colocated(['a']) }, simulated(life), logStorage({ disk: life.disk }), group('totals', ...parts));
      return () => new World({ seed: 1, nodes: ['a'], create }).boot();
    };

    test('other quorums', () => {
      expect(booted(protocol(totals), quorums(majority))).toThrow(/does not support other quorums/);
    });

    test('a state machine with deadlines', () => {
      const ticking = stateMachine(() => ({ apply: () => 0, query: () => 0, snapshot: () => [], restore: () => {}, deadline: () => 0 }));
      expect(booted(protocol(ticking))).toThrow(/has deadlines/);
    });

    test('an option that it does not know', () => {
      expect(() => protocol(totals, { wait: 3 } as Limits)).toThrow(/there is no option wait/);
    });
  });
};
