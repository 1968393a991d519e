import { colocated, createNode, group, MemoryNetwork, memoryStorage, memoryTransport, type NodeTimeouts } from '@synod/core';
import { type MultiPaxosSettings, replicatedLog } from '@synod/core/multi-paxos';
import { expect, onTestFinished, test, vi } from 'vitest';
import { multiPaxosLog } from '../../../packages/core/src/consensus/multi-paxos/protocol.js';
import { identityOf, plainIdentity } from '../../../packages/core/src/threads/serialize.js';
import { withNodeRetry } from '../../../packages/core/src/wiring/node-timeouts.js';
import { counter } from '../../support/counters.js';

/** Starts a node with one group for each of the settings, and returns the timeouts that their leaders get. */
const timeoutsOf = async (timeouts: unknown, variable: string, ...settings: MultiPaxosSettings[]): Promise<number[][]> => {
  vi.stubEnv('SYNOD_TIMEOUTS', variable);
  onTestFinished(() => void vi.unstubAllEnvs());
  const found: number[][] = [];
  const groups = settings.map((own, i) => {
    const leader: typeof multiPaxosLog.leader = (context, effects, placement, options, strategies) => {
      found[i] = [options.heartbeat, options.election.min, options.election.max, options.retry];
      return multiPaxosLog.leader(context, effects, placement, options, strategies);
    };
    return group(`g${i}`, replicatedLog({ ...multiPaxosLog, leader }, own), counter);
  });
  const options = { self: 'a', cluster: colocated(['a']), timeouts: timeouts as NodeTimeouts };
  const node = createNode(options, memoryTransport(new MemoryNetwork()), memoryStorage(), ...groups);
  await new Promise<void>((complete, error) => node.start$().subscribe({ complete, error }));
  await new Promise<void>((complete, error) => node.stop$().subscribe({ complete, error }));
  return found;
};

test("a group's own timeout takes precedence over the variable, which takes precedence over the node's option", async () => {
  const option = { heartbeat: 100, election: { min: 900, max: 9000 } };
  expect(await timeoutsOf(option, 'election.min=1000, retry=600', {}, { election: { max: 7000 }, retry: 700 })).toEqual([
    [100, 1000, 9000, 600],
    [100, 1000, 7000, 700],
  ]);
});

test('an empty variable keeps the defaults', async () => {
  expect(await timeoutsOf(undefined, '', {})).toEqual([[50, 400, 5000, 300]]);
});

test.each([
  [{ retry: 0 }, '', 'timeouts: retry is 0'],
  [{ election: 1000 }, '', 'timeouts: election is 1000'],
  [{ commandBytes: 1 }, '', 'no option commandBytes'],
  [null, '', 'must be an object'],
  [undefined, 'retry=1s', 'SYNOD_TIMEOUTS: found "retry=1s"'],
  [undefined, 'election=900', 'SYNOD_TIMEOUTS: found "election=900"'],
  [undefined, 'heartbeat=200', 'at least three heartbeats, 600 ms. Correct SYNOD_TIMEOUTS'],
])('the option %j with the variable "%s" is refused', async (option, variable, message) => {
  await expect(timeoutsOf(option, variable, {})).rejects.toMatchObject({ code: 'BAD_OPTION', message: expect.stringContaining(message) });
});

test("a protocol without a leader takes the node's retry, unless its group has one", () => {
  const retryOf = (own: NodeTimeouts, ofNode: NodeTimeouts): number => withNodeRetry({ retry: own.retry ?? 200 }, own, ofNode).retry;
  expect([retryOf({}, {}), retryOf({}, { retry: 600 }), retryOf({ retry: 50 }, { retry: 600 })]).toEqual([200, 600, 50]);
});

test("a worker thread gets the node's timeouts", () => {
  const identity = { self: 'a', cluster: 'synod', topology: colocated(['a']), timeouts: { retry: 600 } };
  expect(identityOf(structuredClone(plainIdentity(identity))).timeouts).toEqual({ retry: 600 });
});
