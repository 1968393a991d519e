import { SeededRandom } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { CommandCall } from '../../../../../packages/core/src/consensus/multi-paxos/messages/calls.js';
import type { LeaderTimeInOffice, Reply } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { Proposer } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/proposer.js';
import { DEFAULTS, type MultiPaxosOptions } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { decodeCommands, encodeCommands } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import { NEWEST_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import { NONCE_BYTES } from '../../../../../packages/core/src/replication/log/session-table.js';
import { membershipViewOf } from '../../fixtures.js';
import { RoleBench, type Sent } from '../../role-bench.js';

const NO_BYTES = new Uint8Array(0);

/** The proposer of node b, which considers a the leader. Command `n` is `size` bytes of value `n`. */
class ProposerBench extends RoleBench {
  constructor(options: Partial<MultiPaxosOptions> = {}) {
    super('proposer', 'b');
    const random = new SeededRandom(1);
    this.role = new Proposer({ ...this.context, random }, this.effects, membershipViewOf(), { ...DEFAULTS, ...options });
    this.receive({ kind: 'leaderIs', node: 'a' });
  }

  /** Returns a proposer whose session 5 is open, and that has no command in flight. */
  static open(options?: Partial<MultiPaxosOptions>): ProposerBench {
    return new ProposerBench(options).submit(command(0)).opened(5).reply(1, 'executed').clear();
  }

  submit(...calls: CommandCall[]): this {
    return this.receive({ kind: 'submit', calls });
  }

  reply(seq: number, status: Reply['status'], fields: Partial<Reply> = {}): this {
    return this.receive(
      { kind: 'reply', session: 5, seq, status, index: 0, nonce: NO_BYTES, results: NO_BYTES, time: this.now, ...fields },
      'learner@a',
    );
  }

  /** Replies to the last request, which must be for a session. */
  opened(session: number): this {
    return this.reply(0, 'opened', { session, nonce: this.take('request').at(-1)?.payload ?? NO_BYTES });
  }

  /** Runs the retry timer until this time. */
  runUntil(now: number): this {
    while (this.now + (this.timers.retry ?? Number.POSITIVE_INFINITY) <= now) this.fire('retry');
    return Object.assign(this, { now });
  }

  /** Removes the sent requests, and returns the commands of each, or `open`. */
  batches(): unknown[] {
    return this.take('request').map(({ seq, payload }) => (seq === 0 ? 'open' : decodeCommands(payload).map(([n]) => n)));
  }

  /** Removes the outcomes, and returns each as `command: status`. */
  outcomes(): string[] {
    return this.take('settled').flatMap(({ calls, settlement }) =>
      calls.flatMap((call) => (call ? [`${call.bytes[0]}: ${'status' in settlement ? settlement.status : 'done'}`] : [])),
    );
  }
}

const command = (n: number, deadline = 1e6, size = 1): CommandCall =>
  new CommandCall(new Uint8Array(size).fill(n), deadline, { resolve: () => {}, reject: () => {} });

describe('opening a session', () => {
  test('is requested once for all queued commands, again at a new leader, and again after each timeout', () => {
    const t = new ProposerBench().submit(command(1)).submit(command(2));
    expect([t.receiversOf('request'), t.receive({ kind: 'leaderIs', node: 'c' }).receiversOf('request')]).toEqual([
      ['leader@a'],
      ['leader@c'],
    ]);
    expect([299, 300, 599].map((now) => t.runUntil(now).batches())).toEqual([[], ['open'], []]);
    expect([t.gauges.leader, t.runUntil(600).opened(5).batches()]).toEqual([undefined, [[1, 2]]]);
  });

  test('ignores a reply with another nonce or a prefix of its own, and a duplicate that names a later session', () => {
    const t = new ProposerBench().submit(command(1));
    const [{ payload: nonce }] = t.take('request') as [Sent<'request'>];
    expect(nonce).toHaveLength(NONCE_BYTES + 1);
    for (const other of [nonce.map((byte) => byte ^ 1), nonce.slice(0, -1)])
      expect(t.reply(0, 'opened', { nonce: other }).batches()).toEqual([]);
    expect(t.reply(0, 'opened', { nonce }).reply(0, 'opened', { nonce, session: 9 }).reply(1, 'executed').outcomes()).toEqual(['1: done']);
  });

  test('is repeated once the session has had no reply for 5 s', () => {
    const firstRequestAt = (now: number) =>
      ProposerBench.open().runUntil(1000).reply(1, 'executed').runUntil(now).submit(command(1)).batches();
    expect([5999, 6000].map(firstRequestAt)).toEqual([[[1]], ['open']]);
  });

  test.each([
    [5, [], 3],
    [9, ['1: unknown'], 1],
  ])('that returns session %i instead of 5 settles %j, and continues with number %i', (session, outcomes, seq) => {
    const t = ProposerBench.open().submit(command(1));
    Object.assign(t, { now: 5000 }).submit(command(2)).opened(session);
    expect([t.outcomes(), t.take('request')]).toMatchObject([outcomes, [{ session, seq }]]);
  });

  test('after an eviction starts at once with a new nonce, even while the old session was being confirmed', () => {
    const t = Object.assign(ProposerBench.open(), { now: 5000 }).submit(command(1)).reply(1, 'no session');
    const [before, after] = t.take('request').map(({ payload }) => payload);
    expect([after?.length, after]).toEqual([NONCE_BYTES + 1, expect.not.objectContaining({ ...before })]);
  });
});

describe('the queue', () => {
  const LIMITED = { queue: { commands: 10, bytes: 20 } };
  const isEmpty = (t: ProposerBench): boolean =>
    t
      .clear()
      .submit(command(8, 1e6, 20), command(9))
      .outcomes()
      .join() === '9: overloaded';

  test('frees the bytes of commands that were sent, timed out, or refused for full disks', () => {
    const two = (t: ProposerBench) => t.submit(command(1, 100, 10), command(2, 100, 10));
    expect(isEmpty(two(ProposerBench.open(LIMITED)))).toBe(true);
    const expired = two(new ProposerBench(LIMITED)).runUntil(100);
    expect([expired.outcomes(), isEmpty(expired), expired.runUntil(300).opened(5).batches()]).toEqual([
      ['1: refused', '2: refused'],
      true,
      [[8]],
    ]);
    const refused = two(new ProposerBench(LIMITED)).receive({ kind: 'synod:diskFull', nodes: ['a'] });
    expect([refused.outcomes(), isEmpty(refused), refused.opened(5).batches()]).toEqual([['1: no room', '2: no room'], true, [[8]]]);
  });

  test('is split into batches at the size limit, and around a command that must be alone', () => {
    const t = ProposerBench.open({ batchBytes: 28 });
    expect(t.submit(...[1, 2, 3].map((n) => command(n, 1e6, 10))).batches()).toEqual([[1, 2], [3]]);
    expect(t.submit(command(4), Object.assign(command(5), { isAlone: true }), command(6)).batches()).toEqual([[4], [5], [6]]);
  });

  test('waits while half of the outstanding numbers are in use, and each request acknowledges the completed ones', () => {
    const t = ProposerBench.open({ sessions: { ...DEFAULTS.sessions, outstanding: 4 } });
    for (const n of [1, 2, 3]) t.submit(command(n));
    expect(t.take('request')).toMatchObject([
      { seq: 2, floor: 2 },
      { seq: 3, floor: 2 },
    ]);
    expect([t.reply(3, 'executed').batches(), t.reply(2, 'executed').take('request')]).toMatchObject([[], [{ seq: 4, floor: 4 }]]);
  });

  test('sends nothing after a refusal for full disks until the session is confirmed again', () => {
    const t = ProposerBench.open()
      .receive({ kind: 'synod:diskFull', nodes: ['a'] })
      .submit(command(1));
    expect(t.opened(5).batches()).toEqual([[1]]);
    expect(
      ProposerBench.open()
        .receive({ kind: 'synod:diskFull', nodes: ['a'] })
        .submit(command(1))
        .batches(),
    ).toEqual(['open']);
  });
});

describe('a batch in flight', () => {
  /** Returns the times before `end` at which requests are sent. */
  const resends = (t: ProposerBench, end: number): number[] => {
    const times: number[] = [];
    for (t.clear(); t.now < end;) if (t.fire('retry').take('request').length > 0) times.push(t.now);
    return times;
  };

  test('is resent after each timeout, twice as slowly after three sends, and ten times as slowly once abandoned', () => {
    const t = ProposerBench.open().submit(command(1, 1600));
    expect([resends(t, 5100), t.gauges.leader]).toEqual([[300, 600, 900, 1500, 2100, 5100], undefined]);
  });

  test('is resent later if the leader of its session is busy', () => {
    const afterBusy = (session: number) => resends(ProposerBench.open().submit(command(1)).receive({ kind: 'busy', session, seq: 2 }), 600);
    expect([5, 4].map(afterBusy)).toEqual([[600], [300, 600]]);
  });

  test('is resent to a new leader, unless it is abandoned or was already sent there', () => {
    const t = ProposerBench.open().submit(command(1, 50)).submit(command(2)).runUntil(50).clear();
    expect(t.receive({ kind: 'leaderIs', node: 'c' }).take('request')).toMatchObject([{ to: 'leader@c', seq: 3 }]);
    expect(t.receive({ kind: 'leaderIs', node: '' }).receive({ kind: 'leaderIs', node: 'c' }).batches()).toEqual([]);
  });

  test('names the ballot and the earliest deadline of its commands, and is resent only when a later ballot is reported', () => {
    const clock = (ballot: string): LeaderTimeInOffice => ({ kind: 'synod:leaderTimeInOffice', ballot, time: 10, format: NEWEST_FORMAT });
    const t = ProposerBench.open({ clockDrift: 0 }).receive(clock('2.a')).submit(command(1, 900), command(2, 500), command(3, 700));
    expect(t.take('request')).toMatchObject([{ ballot: '2.a', until: 510 }]);
    expect(['2.a', '1.c', '3.a'].map((ballot) => t.receive(clock(ballot)).take('request').length)).toEqual([0, 0, 1]);
    expect(t.runUntil(900).clear().receive(clock('4.a')).take('request')).toEqual([]);
  });

  test('whose number is stale has an unknown outcome, and is not resent', () => {
    const t = ProposerBench.open().submit(command(1)).clear().reply(2, 'stale');
    expect([t.outcomes(), t.runUntil(1000).batches(), t.timers]).toEqual([['1: unknown'], [], {}]);
  });

  test('has an unknown outcome at its deadline, with a settling time only if the log has deadlines', () => {
    const withoutTime = new ProposerBench().submit(command(1, 100));
    withoutTime.reply(0, 'opened', { nonce: withoutTime.take('request')[0]?.payload ?? NO_BYTES, time: undefined });
    const results = [ProposerBench.open().submit(command(1, 100)), withoutTime].map((t) => [
      t.runUntil(99).take('settled'),
      t
        .runUntil(100)
        .take('settled')
        .map(({ settlement }) => settlement),
      t.gauges.format,
    ]);
    const unknown = { status: 'unknown', reason: 'no outcome in time' };
    expect(results).toEqual([
      [[], [{ ...unknown, settledIn: 10_000 }], 2],
      [[], [unknown], 1],
    ]);
  });

  test('that has expired in the log is refused for callers without time left, and queued again for the others', () => {
    const t = ProposerBench.open({ queue: { commands: 10, bytes: 2 } })
      .submit(command(1, 20), command(2, 21))
      .clear();
    Object.assign(t, { now: 20 }).reply(2, 'late', { time: 1e6 });
    expect([t.outcomes(), t.take('request')]).toMatchObject([['1: refused'], [{ seq: 3, payload: encodeCommands([Uint8Array.of(2)]) }]]);
    expect(t.submit(command(3, 1e6, 3)).outcomes()).toEqual(['3: overloaded']);
  });

  test('that named a ballot counts as expired only after its own session reports it late at that ballot', () => {
    const t = ProposerBench.open()
      .receive({ kind: 'synod:leaderTimeInOffice', ballot: '2.a', time: 10, format: NEWEST_FORMAT })
      .submit(command(1))
      .clear();
    const afterLateAt = (session: number) =>
      t.receive({ kind: 'synod:deadlineMissed', session, seq: 2, ballot: '2.a' }).reply(2, 'late').batches();
    expect([4, 5].map(afterLateAt)).toEqual([[], [[1]]]);
    expect(t.receive({ kind: 'synod:deadlineMissed', session: 5, seq: 2, ballot: '2.a' }).take()).toEqual([]);
  });
});

describe('a retry of a command with an unknown outcome', () => {
  const abandoned = () => {
    const unknown = command(1, 50);
    const t = ProposerBench.open().submit(unknown).runUntil(50).clear();
    return { t, retry: () => t.receive({ kind: 'synod:retryUnknownCall', unknown, call: command(2) }) };
  };

  test('resends the original batch and receives its result, and a second retry of the same call stays unknown', () => {
    const { t, retry } = abandoned();
    expect([retry().batches(), retry().outcomes()]).toEqual([[[1]], ['2: unknown']]);
    expect([t.receive({ kind: 'leaderIs', node: 'c' }).batches(), t.reply(2, 'executed').outcomes()]).toEqual([[[1]], ['2: done']]);
  });

  test('receives a result that arrived in the meantime, without another request', () => {
    const { t, retry } = abandoned();
    expect([t.reply(2, 'executed').outcomes(), retry().outcomes(), t.batches()]).toEqual([[], ['2: done'], []]);
  });

  test('is sent as a new command if the batch is known to have had no effect', () => {
    const { t, retry } = abandoned();
    t.reply(2, 'late', { time: 1e6 });
    expect(retry().runUntil(100).take('request')).toMatchObject([{ seq: 3 }]);
  });
});

test('a suspected leader is trusted again when it answers its own probe, but not one that another node has forwarded', () => {
  const t = ProposerBench.open().submit(command(1)).runUntil(300).reply(2, 'executed');
  const [toA, toOther] = t.take('synod:readIndexRequest').map(({ id }) => ({ kind: 'readIndex', id, index: 7 }) as const);
  expect(t.receive(toOther!, 'leader@a').gauges.leader).toBeUndefined();
  expect(t.receive(toA!, 'leader@a').gauges.leader).toBe('a');
});

test('replies to later batches do not postpone the resend of a lost one', () => {
  const t = ProposerBench.open().runUntil(1000).reply(1, 'executed').submit(command(1));
  for (const n of [2, 3, 4, 5, 6])
    t.runUntil(950 + 50 * n)
      .submit(command(n))
      .reply(n + 1, 'executed');
  expect(t.clear().runUntil(1350).receiversOf('request')).toEqual(['leader@a']);
});

test('a batch that is always outdated is resent at once only 15 times, and then by the timer', () => {
  const t = ProposerBench.open().submit(command(1)).clear();
  for (let i = 0; i < 100; i++) t.reply(2, 'outdated');
  expect(t.batches()).toEqual(new Array(15).fill([1]));
  expect(t.runUntil(t.now + 2000).batches()).toContainEqual([1]);
  expect(t.reply(2, 'executed').outcomes()).toEqual(['1: done']);
});
