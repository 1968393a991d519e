import {
  colocated,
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
import { describe, expect, test } from 'vitest';
import { follow } from './follow.js';
import { totals } from './totals.js';
import { TotalsCluster } from './totals-group-cluster.js';
import { VirtualCluster } from './virtual-cluster.js';

const THREE = colocated(['a', 'b', 'c']);

/** The options that all these protocols have. */
interface Limits {
  readonly callers?: number;
  readonly commandBytes?: number;
}

type Protocol = <Command, Result, Query, Answer>(
  machine: StateMachinePart<Command, Result, Query, Answer>,
  limits?: Limits,
) => ProtocolPart<ReplicatedClient<Command, Result, Query, Answer>>;

/** Tests the call outcomes that are common to all protocols that execute the state machine themselves. */
export const testCallOutcomes = (protocol: Protocol): void => {
  const start = (limits?: Limits) => new TotalsCluster(protocol(totals, limits), THREE).startAll();

  describe('a caller', () => {
    test('gets an unknown outcome without a majority, and a retry returns the result without a second execution', () => {
      const cluster = start();
      const earlier = cluster.add('a', 'x', 1);
      cluster.run(100);
      expect(earlier.value).toBe(1);
      for (const node of ['b', 'c']) cluster.crash(node);
      const call = cluster.add('a', 'x', 1, 500);
      cluster.run(600);
      expect(call.error).toBeInstanceOf(UnknownOutcomeError);
      const again = follow((call.error as UnknownOutcomeError<number>).retry$());
      for (const node of ['b', 'c']) cluster.restart(node);
      cluster.run(5000);
      expect(again.value).toBe(2);
      const read = cluster.read('b', 'x');
      cluster.run(100);
      expect(read.value).toBe(2);
    });

    test('is rejected while too many calls are waiting', () => {
      const cluster = start({ callers: 2 });
      const calls = [1, 2, 3].map(() => cluster.add('a', 'x'));
      cluster.run(100);
      expect(calls.map(({ value }) => value)).toEqual([1, 2, undefined]);
      expect(calls[2]?.error).toBeInstanceOf(OverloadedError);
      const next = cluster.add('a', 'x');
      cluster.run(100);
      expect(next.value).toBe(3);
    });

    test('is refused an oversized command', () => {
      expect(start({ commandBytes: 1000 }).add('a', 'x'.repeat(2000)).error).toBeInstanceOf(RefusedError);
    });

    test('gets the error that a query throws, and the nodes keep running', () => {
      const cluster = start();
      const read = cluster.read('a', 'nobody');
      cluster.run(100);
      expect(read.error).toEqual(new QueryError('nobody has no total'));
      expect(cluster.running).toEqual(THREE.nodes);
    });

    test('gets an error when its node stops', () => {
      const cluster = start();
      const [call, read] = [cluster.add('a', 'x'), cluster.read('a', 'x')];
      cluster.run(1);
      cluster.node('a').stop$().subscribe();
      cluster.run(100);
      expect(call.error).toBeInstanceOf(UnknownOutcomeError);
      expect(read.error).toBeInstanceOf(StoppedError);
    });
  });

  describe('the protocol rejects', () => {
    const starting = (...parts: Parameters<typeof group> extends [string, ...infer Parts] ? Parts : never) => {
      return () => new VirtualCluster({ topology: colocated(['a']), parts: [group('totals', ...parts)] }).startAll();
    };

    test('custom quorums', () => {
      expect(starting(protocol(totals), quorums(majority))).toThrow(/does not support other quorums/);
    });

    test('a state machine with deadlines', () => {
      const ticking = stateMachine(() => ({ apply: () => 0, query: () => 0, snapshot: () => [], restore: () => {}, deadline: () => 0 }));
      expect(starting(protocol(ticking))).toThrow(/has deadlines/);
    });

    test('an unknown option', () => {
      expect(() => protocol(totals, { wait: 3 } as Limits)).toThrow(/there is no option wait/);
    });
  });
};
