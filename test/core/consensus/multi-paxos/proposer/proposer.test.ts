import { msgpack, OverloadedError, topology, UnknownOutcomeError } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { MultiPaxosClient } from '../../../../../packages/core/src/consensus/multi-paxos/client/multi-paxos-client.js';
import { CommandCall } from '../../../../../packages/core/src/consensus/multi-paxos/messages/calls.js';
import type {
  Reply,
  Request,
  RetryUnknownCall,
  Submit,
  SubmitQueries,
} from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { InFlightBatches } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/in-flight-batches.js';
import { encodeCommands } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import { NEWEST_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import { settingsFor } from '../../../../support/legacy-format.js';
import { ScriptedCluster } from '../../scripted-cluster.js';

const count = (applied: readonly string[], command: string): number => applied.filter((one) => one === command).length;

const call = (): CommandCall => new CommandCall(new Uint8Array(1), 1000, { resolve: () => {}, reject: () => {} });

/** Lets promise callbacks run. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('a command', () => {
  test('is executed once though request, accept, vote and reply are each lost once', () => {
    for (const lost of ['request', 'accept', 'accepted', 'reply']) {
      const t = ScriptedCluster.withLeader('A', ['A', 'B']);
      const x = t.submit('B', 'x');
      for (const kind of ['request', 'accept', 'accepted', 'heartbeat', 'synod:heartbeatAck', 'reply'])
        t[kind === lost ? 'lose' : 'deliverPending']('*→*', kind);
      t.runFor(3000);
      expect([lost, t.outcome(x)]).toEqual([lost, 3]);
      for (const node of ['A', 'B', 'C']) expect(count(t.applied(node), 'x')).toBe(1);
    }
  });

  test('is executed once though everything is delivered twice', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const tickets = ['x', 'y', 'z'].map((command) => t.submit('B', command));
    for (let i = 0; i < 40; i++) {
      const all = t.hold('*→*');
      t.release(all).release(all).wait(2);
    }
    expect(tickets.map((ticket) => t.outcome(ticket))).toEqual([3, 4, 5]);
    t.runFor(1000);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node).slice(2)).toEqual(['x', 'y', 'z']);
  });

  test('is taken over by the next leader if the one that it was sent to is gone', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x');
    t.deliver('B→A', 'request').deliver('A→C', 'accept').crash('A').runFor(5000);
    expect(t.outcome(x)).toBe(3);
    for (const node of ['B', 'C']) expect(count(t.applied(node), 'x')).toBe(1);
  });

  test('whose outcome was unknown can be retried, and is executed once', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x', 200);
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted').lose('A→B').cut('A→B', 'C→B').runFor(300);
    expect(t.outcome(x)).toBe('unknown');
    t.heal();
    const again = t.retry(x);
    t.runFor(2000);
    expect(t.outcome(again)).toBe(3);
    for (const node of ['A', 'B', 'C']) expect(count(t.applied(node), 'x')).toBe(1);
    // A further retry returns the same result.
    expect(t.outcome(t.retry(x))).toBe(3);
  });

  test('returns its own result on a retry, even if the reply to another command arrived first', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const tickets = ['x', 'y'].map((command) => t.submit('B', command, 200));
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted');
    const [first] = t.hold('A→B', 'reply');
    t.lose('A→B').cut('A→B', 'C→B').runFor(300);
    expect(tickets.map((ticket) => t.outcome(ticket))).toEqual(['unknown', 'unknown']);
    t.heal().release([first as Envelope]);
    const again = tickets.map((ticket) => t.retry(ticket));
    t.runFor(2000);
    expect(again.map((ticket) => t.outcome(ticket))).toEqual([3, 4]);
  });

  test.each([
    ['late', NEWEST_FORMAT],
    ['too many outstanding', NEWEST_FORMAT],
  ] as const)('stays pending if one copy is rejected as "%s", because another may be executed (format %i)', (status, format) => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options: settingsFor(format) });
    const x = t.submit('B', 'x');
    const requests = t.hold('B→A', 'request');
    const { session, seq, until } = (requests[0] as Envelope).message as Request;
    const nothing = new Uint8Array(0);
    const reply: Reply = { kind: 'reply', session, seq, status, index: 0, nonce: nothing, results: nothing, time: until };
    t.send('A→B', 'learner', 'proposer', reply);
    expect(t.outcome(x)).toBeUndefined();
    t.release(requests).runFor(1000);
    expect([t.outcome(x), count(t.applied('A'), 'x')]).toEqual([3, 1]);
  });

  test('can be retried repeatedly through its first error', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x', 200);
    t.lose('*→*').cut('A→B', 'C→B').runFor(300);
    for (let i = 0; i < 3; i++) {
      const again = t.retry(x, 200);
      t.runFor(300);
      expect(t.outcomeOf(again)).toMatchObject({
        message: expect.stringMatching(/^no outcome in time; it may have happened, or may within 10 s/),
      });
    }
    t.heal();
    const last = t.retry(x);
    t.runFor(2000);
    expect(t.outcome(last)).toBe(3);
    for (const node of ['A', 'B', 'C']) expect(count(t.applied(node), 'x')).toBe(1);
  });

  test('stays unknown, and is not reported as refused, if the queue is too full to retry it', async () => {
    let room = true;
    let last: Submit | RetryUnknownCall | SubmitQueries | undefined;
    const send = (message: Submit | RetryUnknownCall | SubmitQueries): void => {
      if (!room) throw new OverloadedError('the queue is full');
      last = message;
    };
    const codecs = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };
    const client = new MultiPaxosClient({ send, now: () => 0, soon: queueMicrotask }, codecs, () => {}, 1000);
    const error = (call: Promise<unknown>): Promise<UnknownOutcomeError> =>
      call.then(
        () => expect.fail('it was answered'),
        (thrown) => thrown,
      );
    const submitted = error(client.submit('x'));
    await settled();
    const { calls } = last as unknown as Submit;
    client.onResponse({ kind: 'settled', calls, settlement: { status: 'unknown', reason: 'no outcome in time' }, seen: 0 });
    const unknown = await submitted;
    room = false;
    const refused = await error(unknown.retry());
    expect(refused).toBeInstanceOf(UnknownOutcomeError);
    room = true;
    void refused.retry();
    expect(last).toMatchObject({ kind: 'synod:retryUnknownCall', unknown: calls[0] });
  });

  test('is sent to the leader in the status of its proposer, which is cleared when that leader times out', () => {
    const t = ScriptedCluster.withLeader('A', ['B']);
    expect(t.gauges('B', 'proposer').leader).toBe('A');
    t.submit('B', 'x');
    t.wait(1000);
    expect(t.gauges('B', 'proposer').leader).toBeUndefined();
  });

  test('with an infinite deadline is executed', () => {
    const t = ScriptedCluster.withLeader('A', ['B']);
    const x = t.submit('B', 'x', Number.POSITIVE_INFINITY);
    t.deliverAll().wait(10).deliverAll();
    expect(t.outcome(x)).toBe(2);
  });

  test.each([
    ['commands', { commands: 2, bytes: 1 << 20 }],
    ['bytes', { commands: 100, bytes: 250_000 }],
  ])('is refused at once if too many %s wait in its proposer', (_, queue) => {
    const t = new ScriptedCluster({ options: { queue } }).form();
    const tickets = ['x', 'y', 'z'].map((command) => t.submit('A', command.repeat(100_000)));
    expect(tickets.map((ticket) => t.outcomeOf(ticket))).toMatchObject([undefined, undefined, { code: 'OVERLOADED' }]);
  });

  test('keeps its batch in flight while any caller of that batch still waits', () => {
    const outstanding = new InFlightBatches(100, encodeCommands);
    const [shared, alone] = [outstanding.add([call(), call()]), outstanding.add([call()])];
    for (const batch of [shared, alone]) outstanding.detachCaller(batch, 0);
    expect(outstanding.hasCapacity(1)).toBe(false);
    expect([...outstanding.batches]).toEqual([shared]);
    expect(outstanding.commands).toBe(2);
  });

  test('can be retried until its space is needed, and the oldest is evicted first', () => {
    const outstanding = new InFlightBatches(100, encodeCommands);
    const calls = [call(), call(), call()];
    const batches = calls.map((one) => outstanding.add([one]));
    const bytes = batches.reduce((sum, { payload }) => sum + payload.length, 0);
    for (const batch of batches) outstanding.detachCaller(batch, 0);
    expect(outstanding.hasCapacity(bytes)).toBe(true);
    expect(calls.map((one) => outstanding.attachRetry(one, call()))).toEqual([undefined, ...batches.slice(1)]);
  });

  test('times out at its deadline although other commands keep arriving', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    t.cut('B→*');
    const x = t.submit('B', 'x', 200);
    for (let i = 0; i < 30; i++) {
      t.submit('B', `${i}`);
      t.wait(10);
    }
    expect(t.outcome(x)).toBe('unknown');
  });

  test('that never left its proposer is refused at its deadline, and has no effect', () => {
    const t = new ScriptedCluster().form();
    const x = t.submit('A', 'x', 100);
    t.wait(200);
    expect(t.outcome(x)).toBe('refused');
    t.runFor(3000);
    expect(t.applied('A')).toEqual([]);
  });
});

describe('a session', () => {
  test('is opened once although the request is duplicated', () => {
    const t = new ScriptedCluster().form().elect('A').deliverAll();
    const x = t.submit('B', 'x');
    const opens = t.hold('B→A', 'request');
    t.release(opens).release(opens).release(opens).deliverAll();
    expect([0, 1, 2, 3, 4].map((slot) => t.slot(slot))).toEqual(['barrier', 'open', 'open', 'open', 'x']);
    expect(t.outcome(x)).toBe(1);
    expect(t.gauges('A', 'learner').sessions).toBe(1);
  });

  test('is not reused by a restarted proposer, which ignores its replies', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    t.submit('B', 'x');
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted');
    const replies = t.hold('A→B', 'reply');
    t.restart('B').submit('B', 'first');
    t.runFor(500);
    // This batch has the same sequence number as x had in the old session.
    const y = t.submit('B', 'y');
    expect(t.release(replies).outcome(y)).toBeUndefined();
    t.runFor(500);
    expect(t.outcome(y)).toBe(5);
    expect(t.applied('A').slice(2)).toEqual(['x', 'first', 'y']);
  });

  test('is not adopted by a restarted proposer that receives a late reply to the old opening', () => {
    const t = new ScriptedCluster().form().elect('A').deliverAll();
    t.submit('B', 'x');
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted');
    const opened = t.hold('A→B', 'reply');
    t.release(opened).deliverAll().restart('B').deliverAll();
    const y = t.submit('B', 'y');
    t.release(opened).runFor(500);
    expect(t.outcome(y)).toBe(2);
    expect(t.applied('A')).toEqual(['x', 'y']);
  });

  test('that was evicted leaves its commands unknown, executes none of them later, and is followed by another', () => {
    const options = { sessions: { sessions: 2, bytes: 1 << 20, outstanding: 100 } };
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options });
    const x = t.submit('B', 'x');
    const requests = t.hold('B→A', 'request');
    // A third session evicts B's, which was used longest ago.
    t.submit('A', 'newer');
    t.deliverAll();
    t.submit('C', 'third');
    t.deliverAll();
    t.release(requests).deliverAll();
    expect(t.outcome(x)).toBe('unknown');
    expect(t.events).toContainEqual(expect.objectContaining({ event: 'session evicted', node: 'B' }));
    const y = t.submit('B', 'y');
    t.runFor(1000);
    expect(t.outcome(y)).toBe(5);
    expect(t.applied('A')).not.toContain('x');
  });

  test('that was evicted while its client was idle causes no unknown outcome: the next command uses a new session', () => {
    const options = { sessions: { sessions: 2, bytes: 1 << 20, outstanding: 100 } };
    const t = ScriptedCluster.withLeader('A', ['B'], { options });
    t.submit('A', 'newer');
    t.submit('C', 'third');
    t.runFor(6000);
    const x = t.submit('B', 'x');
    t.runFor(1000);
    expect(t.outcome(x)).toBe(4);
    for (const node of ['A', 'B', 'C']) expect(count(t.applied(node), 'x')).toBe(1);
  });

  test('that was evicted is not adopted again because of a late reply to its opening', () => {
    const options = { sessions: { sessions: 2, bytes: 1 << 20, outstanding: 100 } };
    const t = new ScriptedCluster({ options }).form().elect('A').deliverAll();
    t.submit('B', 'first');
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted');
    const opened = t.hold('A→B', 'reply');
    t.release(opened).deliverAll();
    for (const node of ['A', 'C']) t.submit(node, `from ${node}`);
    t.runFor(6000).submit('B', 'second');
    t.runFor(6000);
    // B checks whether its session still exists.
    const x = t.submit('B', 'x');
    t.release(opened).runFor(1000);
    expect([t.outcome(x), count(t.applied('A'), 'x')]).toEqual([5, 1]);
  });

  test('that was silent for long is reused if it still exists, and keeps the results of unknown outcomes', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x', 200);
    t.deliver('B→A', 'request').lose('A→B').cut('A→B', 'C→B').runFor(6000);
    expect(t.outcome(x)).toBe('unknown');
    t.heal();
    const y = t.submit('B', 'y');
    const again = t.retry(x);
    t.runFor(2000);
    expect([t.outcome(again), t.outcome(y)]).toEqual([3, 4]);
    expect(t.gauges('A', 'learner').sessions).toBe(2);
  });

  test('that cannot be confirmed sends no new command, so the command is refused rather than unknown', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    t.cut('B→*').runFor(6000);
    const x = t.submit('B', 'x', 1000);
    t.runFor(2000);
    expect(t.outcome(x)).toBe('refused');
    t.heal().runFor(2000);
    expect(t.applied('A')).not.toContain('x');
  });

  test('takes batches in whatever order they arrive', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const tickets = ['x', 'y', 'z'].map((command) => t.submit('B', command));
    const requests = t.hold('B→A', 'request');
    for (const request of requests.reverse()) t.release([request]);
    t.deliverAll();
    expect(t.applied('A').slice(2)).toEqual(['z', 'y', 'x']);
    expect(tickets.map((ticket) => t.outcome(ticket))).toEqual([5, 4, 3]);
  });

  test('evicts abandoned commands that fill its window to make room for new ones', () => {
    const options = { window: { slots: 1024, bytes: 300_000 } };
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options });
    const large = Array.from({ length: 3 }, (_, i) => t.submit('B', `${i}`.repeat(100_000), 500));
    t.lose('*→*').cut('B→*').runFor(1000);
    expect(large.map((ticket) => t.outcome(ticket))).toEqual(['unknown', 'unknown', 'unknown']);
    t.heal();
    const x = t.submit('B', 'x', 2000);
    t.runFor(1500);
    expect(t.outcome(x)).toBeTypeOf('number');
    // The batch of this command was evicted.
    const again = t.retry(large[0] as number);
    t.runFor(100);
    expect(t.outcome(again)).toBe('unknown');
  });

  test.each([
    ['sequence numbers', { sessions: { sessions: 10, bytes: 1 << 20, outstanding: 4 } }],
    ['bytes', { window: { slots: 1024, bytes: 150_000 } }],
  ])('never evicts a command whose caller still waits, even if its window has run out of %s', (_, options) => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options });
    const tickets = ['x', 'y', 'z'].map((command) => t.submit('B', command.repeat(100_000)));
    t.runFor(1000);
    expect(tickets.map((ticket) => t.outcome(ticket))).toEqual([3, 4, 5]);
  });
});

describe('exactly one learner answers a command', () => {
  test("the learner on the leader's node, if there is one", () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B', 'C']);
    const replies: string[] = [];
    for (const node of ['A', 'B', 'C']) t.submit(node, `from ${node}`);
    for (let i = 0; i < 20; i++) {
      replies.push(...t.onWire().filter((line) => line.endsWith('reply')));
      const all = t.hold('*→*');
      t.release(all).wait(5);
    }
    expect(replies.sort()).toEqual(['A→B reply', 'A→C reply']);
  });

  test('otherwise the learner named in the request, or another if that one is down', () => {
    const placed = topology({
      front: ['proposer', 'leader'],
      x: ['acceptor'],
      y: ['acceptor'],
      z: ['acceptor'],
      l1: ['learner'],
      l2: ['learner'],
    });
    const t = ScriptedCluster.withLeader('front', ['front'], { topology: placed });
    t.crash('l1');
    const command = t.submit('front', 'x');
    t.runFor(3000);
    expect(t.outcome(command)).toBe(2);
    t.start('l1').crash('l2');
    const other = t.submit('front', 'y');
    t.runFor(3000);
    expect(t.outcome(other)).toBe(3);
    expect(t.applied('l1')).toEqual(['hello from front', 'x', 'y']);
  });
});
