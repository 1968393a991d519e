import type { Operation } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import type { ConsensusEvent } from '../../../../../packages/core/src/consensus/trace-events.js';
import { barrierEntry, EntryType, emptyEntry, sizeOfEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import { multiPaxosCoverage } from '../../../../../packages/core/src/simulation/invariants/multi-paxos/coverage.js';
import { ballot, batch, promiseOf, voteOf, watching } from '../watching.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

describe('Validity', () => {
  test('holds for requested batches and session openings, for empty entries, and for a late duplicate of an acknowledged batch', () => {
    const { violations, trace, choose } = watching('Validity');
    trace('b', { event: 'request', session: 0, seq: 0, payload: bytes('nonce') });
    const open = { ...emptyEntry(EntryType.Noop, 1), type: EntryType.Open, payload: bytes('nonce') };
    const empty = [emptyEntry(EntryType.Noop, 1), emptyEntry(EntryType.Tick, 2)];
    trace('a', { event: 'choose', ballot: ballot('1.a'), first: 0, entries: [open, ...empty] });
    for (const value of 'xy') trace('b', { event: 'request', session: 1, seq: value.charCodeAt(0), payload: bytes(value) });
    choose('a', '1.a', 3, 'x');
    trace('a', { event: 'choose', ballot: ballot('1.a'), first: 4, entries: [{ ...batch('y'), floor: 121 }] });
    choose('a', '1.a', 5, 'x');
    expect(violations).toEqual([]);
  });

  test('is violated by a batch that differs from the request, by a batch without a request, and by a no-op with a payload', () => {
    const { violations, trace, choose } = watching('Validity');
    trace('b', { event: 'request', session: 1, seq: 120, payload: bytes('other') });
    choose('a', '1.a', 0, 'xy');
    const noop = { ...emptyEntry(EntryType.Noop, 1), payload: bytes('z') };
    const open = { ...emptyEntry(EntryType.Noop, 1), type: EntryType.Open, payload: bytes('nonce') };
    trace('a', { event: 'choose', ballot: ballot('1.a'), first: 2, entries: [noop, open] });
    expect(violations).toEqual([
      'a considered batch 120 of session 1 at log time 1 chosen in slot 0, which no client requested',
      'a considered batch 121 of session 1 at log time 1 chosen in slot 1, which no client requested',
      'a considered a no-op at log time 1 chosen in slot 2, which no client requested',
      'a considered the opening of a session at log time 1 chosen in slot 3, which no client requested',
    ]);
  });
});

describe('LeaseExclusive', () => {
  const read = (node: string, at: string) => [node, { event: 'read by lease', ballot: ballot(at), index: 7 }] as const;

  test('holds while no node leads with a higher ballot', () => {
    const { violations, trace, lead } = watching('LeaseExclusive');
    lead('a', '1.a');
    trace(...read('a', '1.a'));
    lead('b', '2.b');
    trace(...read('b', '2.b'));
    expect(violations).toEqual([]);
  });

  test('is violated by a read of a leader that has been replaced', () => {
    const { violations, trace, lead } = watching('LeaseExclusive');
    lead('a', '1.a');
    lead('b', '2.b');
    trace(...read('a', '1.a'));
    expect(violations).toEqual(['a reads by the lease of 1.a, and 2.b leads']);
  });
});

describe('GCSound', () => {
  test('holds for slots that a majority holds in durable snapshots, or held before a disk was lost', () => {
    const { violations, snapshotted, truncate, wipe } = watching('GCSound');
    snapshotted('a', 40);
    snapshotted('b', 50);
    truncate('c', 40);
    wipe('a');
    truncate('b', 40);
    expect(violations).toEqual([]);
  });

  test('is violated by truncating slots that too few snapshots ever covered, or that no remaining snapshot covers', () => {
    const { violations, snapshotted, truncate, wipe } = watching('GCSound');
    snapshotted('a', 40);
    snapshotted('b', 30);
    truncate('c', 40);
    wipe('a');
    wipe('b');
    truncate('c', 30);
    expect(violations).toEqual([
      'c truncated the log below slot 40, which only 1 of a, b, c held in durable snapshots; 2 are required',
      'c truncated the log below slot 30, and no snapshot that holds it is left',
    ]);
  });

  test('counts only the snapshots that the current incarnation of a node recovered or wrote', () => {
    const { violations, snapshotted, truncate, beginLearner } = watching('GCSound');
    snapshotted('a', 40);
    snapshotted('b', 40);
    beginLearner('a', 'an older snapshot');
    truncate('c', 40);
    beginLearner('b', 'an older snapshot');
    snapshotted('b', 30);
    truncate('c', 40);
    expect(violations).toEqual([]);
    // Until the node reports which snapshot it recovered, the newest one is assumed.
    snapshotted('a', 20);
    truncate('c', 30);
    truncate('c', 40);
    beginLearner('b');
    truncate('c', 30);
    snapshotted('b', 50);
    truncate('c', 40);
    expect(violations).toEqual([
      'c truncated the log below slot 40, and no snapshot that holds it is left',
      'c truncated the log below slot 30, and no snapshot that holds it is left',
    ]);
  });
});

describe('SnapshotSound', () => {
  const state = { format: 6, ballot: '1.a', membership: undefined, sessions: [{ id: 1, floor: 1, results: [120] }] };
  /** b has executed the barrier of a, and then x. */
  const executed = () => {
    const watched = watching('SnapshotSound');
    watched.trace('b', { event: 'apply', slot: 0, entry: barrierEntry(1, '1.a', 6), repeated: false });
    watched.observer.applied?.({ node: 'b', incarnation: 1, slot: 1, time: 1, op: 'x', position: 0, digest: 0 });
    watched.apply('b', 1, 'x');
    return watched;
  };
  const taken = (change: Partial<typeof state> = {}, next = 2, ops = ['x']) => {
    const { violations, trace, observer } = executed();
    observer.restored?.({ node: 'c', incarnation: 1, ops, digest: 0 });
    trace('c', { event: 'install', next, state: { ...state, ...change } });
    return violations.map((violation) => violation.replace(/^c resumes from a snapshot of everything below slot \d, /, ''));
  };

  test('holds for the state that results from the log', () => {
    expect(taken()).toEqual([]);
    expect(taken({ sessions: [] }, 1, [])).toEqual([]);
  });

  test('is violated by an incomplete state, or by the state of another slot', () => {
    expect(taken({ ballot: '2.b' })).toEqual(['where the barrier of 1.a counts, and not that of 2.b']);
    expect(taken({ sessions: [] })).toEqual(['in which session 1 is missing, and had results of 120']);
    expect(taken({ sessions: [{ id: 1, floor: 1, results: [] }] })).toEqual([
      'in which session 1 has the results of nothing, and not of 120',
    ]);
    expect(taken({ sessions: [{ id: 1, floor: 0, results: [120] }] })).toEqual(['in which session 1 has floor 0, and not 1']);
    expect(taken({}, 2, [])).toEqual(['which has 0 commands, and not 1']);
    expect(taken({}, 3)).toEqual(['but replicas have only executed the slots below slot 2']);
  });
});

describe('WindowRespected', () => {
  test('holds for client proposals within the window, and for entries recovered in phase 1 beyond it', () => {
    const { violations, lead, propose, trace } = watching('WindowRespected', { window: { slots: 2 } });
    lead('a', '1.a', 0, 5);
    propose('a', '1.a', 0, 'vwxyz');
    trace('a', {
      event: 'propose',
      ballot: ballot('1.a'),
      first: 5,
      entries: [emptyEntry(EntryType.Noop, 1), emptyEntry(EntryType.Tick, 2)],
      commit: 0,
    });
    propose('a', '1.a', 7, 'x', 6);
    expect(violations).toEqual([]);
  });

  test('is violated by a client proposal too far above the commit index', () => {
    const { violations, lead, propose } = watching('WindowRespected', { window: { slots: 2 } });
    lead('a', '1.a', 0, 0);
    propose('a', '1.a', 4, 'x', 3);
    propose('a', '1.a', 5, 'z', 3);
    expect(violations).toEqual(['a proposes in slot 5 for a client, but knows only the slots below 3 to be chosen: the window is 2 slots']);
  });
});

describe('BoundedLog', () => {
  test('holds at the bounds, and is violated beyond them', () => {
    const { violations, lead, observer } = watching('BoundedLog', { window: { slots: 10 } });
    const show = (shown: object): void => observer.sampled?.('a', { queue: 0, groups: { list: { roles: [], ...shown } } });
    lead('a', '1.a', 3, 8);
    show({ open: 10 + 7, waiting: 16_384, unforgettableBytes: 1 << 30 });
    expect(violations).toEqual([]);
    show({ open: 10 + 8 });
    show({ waiting: 16_385 });
    show({ unforgettableBytes: 2 ** 31 });
    expect(violations.map((one) => one.replace(/limit is \d+/, 'limit is …'))).toEqual([
      'at a 18 slots are proposed and not yet chosen; the limit is …',
      'at a 16385 requests wait; the limit is …',
      'at a 2147483648 bytes of the log cannot be truncated; the limit is …',
    ]);
  });

  test('exempts only entries recovered in phase 1 and internal entries, each once even if it is proposed again', () => {
    const snapshot = { bytes: 1000 };
    const window = { bytes: 500 };
    const settings = { logBytes: 4000, window, snapshot, commandBytes: 100, batchBytes: 100 };
    const { violations, lead, propose, trace, observer } = watching('BoundedLog', settings);
    const show = (unforgettableBytes: number): void =>
      observer.sampled?.('a', { queue: 0, groups: { list: { roles: [], unforgettableBytes } } });
    const most = 4000 + 4 * 500 + 100 + 100 + 600;
    const tick = emptyEntry(EntryType.Tick, 1);
    for (const at of ['1.a', '2.a']) {
      lead('a', at, 0, 2);
      for (let again = 0; again < 2; again++) {
        propose('a', at, 0, 'vw');
        trace('a', { event: 'propose', ballot: ballot(at), first: 2, entries: [tick], commit: 0 });
        propose('a', at, 3, 'xyz');
      }
    }
    const excepted = 2 * sizeOfEntry(batch('v')) + sizeOfEntry(tick);
    show(most + excepted);
    expect(violations).toEqual([]);
    show(most + excepted + 1);
    expect(violations).toEqual([`at a ${most + excepted + 1} bytes of the log cannot be truncated; the limit is ${most + excepted}`]);
    observer.booted?.('a', 2);
    show(most + 1);
    expect(violations).toHaveLength(2);
  });
});

describe('coverage', () => {
  const operation = (id: string, op: string, more: Partial<Operation> = {}): Operation => ({
    id,
    client: 'c',
    node: 'a',
    op,
    invokedAt: 0,
    outcome: 'pending',
    ...more,
  });
  const counting = (name: string) => {
    let seen = 0;
    const one = multiPaxosCoverage({ isRead: ({ op }) => op === 'length' }).find((coverage) => coverage.name === name);
    const observer = one!.watch(() => seen++);
    const lead = (node: string, detail: { adopted?: number; gaps?: number } = {}): void =>
      observer.traced?.(node, { event: 'lead', ballot: ballot(`1.${node}`), from: 0, end: 0, adopted: 0, gaps: 0, ...detail });
    const trace = (event: ConsensusEvent): void => {
      if (observer.traces?.includes(event.event)) observer.traced?.('a', event);
    };
    return { observer, lead, trace, seen: () => seen };
  };

  test('a leader change is counted only if a different node leads after the first leader', () => {
    const { lead, seen } = counting('leader change');
    for (const node of ['a', 'a', 'b', 'b', 'a']) lead(node);
    expect(seen()).toBe(2);
  });

  test('recovered entries and gaps in phase 1 are counted once per leader', () => {
    const [adopted, gaps] = [counting('value adopted from phase 1'), counting('gap fill')];
    for (const { lead } of [adopted, gaps]) {
      lead('a');
      lead('b', { adopted: 7 });
      lead('c', { adopted: 2, gaps: 1 });
    }
    expect([adopted.seen(), gaps.seen()]).toEqual([2, 1]);
  });

  test('a retry is counted only if its command was already executed', () => {
    const { trace, seen } = counting('session retry executed once');
    trace({ event: 'apply', slot: 0, entry: batch('x'), repeated: false });
    trace({ event: 'apply', slot: 1, entry: batch('x'), repeated: true });
    expect(seen()).toBe(1);
  });

  test.each([
    ['preempted phase 1', { event: 'preempted', ballot: ballot('1.a'), by: ballot('2.b') }],
    ['snapshot install', { event: 'install', next: 7 }],
    ['session evicted', { event: 'evicted', session: 7 }],
  ] as const)('%s is what a role traced', (name, event) => {
    const { trace, seen } = counting(name);
    trace({ event: 'snapshot', next: 7 });
    trace(event);
    expect(seen()).toBe(1);
  });

  test('a read during a leader change is counted if it starts before the change and returns after it', () => {
    const { observer, lead, seen } = counting('read during leader change');
    lead('a');
    for (const id of ['before', 'unknown', 'across']) observer.invoked?.(operation(id, 'length'));
    observer.invoked?.(operation('append', 'append'));
    observer.answered?.(operation('before', 'length', { outcome: 'done' }));
    lead('b');
    observer.invoked?.(operation('after', 'length'));
    observer.answered?.(operation('unknown', 'length', { outcome: 'unknown' }));
    for (const id of ['across', 'append', 'after']) observer.answered?.(operation(id, 'length', { outcome: 'done' }));
    expect(seen()).toBe(1);
  });
});

describe('AsSpecified', () => {
  test('counts an unreported vote after its acceptor has run on an old copy, and then again on its newest data', () => {
    const { violations, trace, promise, propose, vote, restart } = watching('AsSpecified');
    const lead = (node: string, at: string, end: number, by: readonly string[]) => {
      for (const each of by) promise(each, at);
      trace(node, { event: 'lead', ballot: ballot(at), from: 0, end, adopted: end, gaps: 0, by });
    };
    lead('c', '1.c', 0, ['b', 'c']);
    propose('c', '1.c', 0, 'xy');
    vote('b', '1.c', 0, 'x');
    restart('b', promiseOf('1.c'));
    restart('b', promiseOf('1.c'), voteOf('1.c', 0, 'x'));
    vote('b', '1.c', 1, 'y');
    lead('a', '2.a', 2, ['a', 'b']);
    propose('a', '2.a', 0, 'xy');
    expect(violations).toEqual([]);
  });

  test.each([
    ['allows an empty tick', emptyEntry(EntryType.Tick, 1), []],
    ['rejects a batch', batch('x'), [expect.stringContaining('without an effect if it was given up')]],
  ])('%s that is executed after the barrier of a later leader, and not reported as late', (_, proposal, expected) => {
    const { violations, trace, promise } = watching('AsSpecified');
    const propose = (node: string, at: string, first: number, entries: readonly (typeof proposal)[], by: readonly string[]) => {
      trace(node, { event: 'propose', ballot: ballot(at), first, entries, commit: 0 });
      for (const each of by) trace(each, { event: 'vote', ballot: ballot(at), first, entries });
    };
    const lead = (node: string, at: string, end: number, by: readonly string[]) => {
      for (const each of by) promise(each, at);
      trace(node, { event: 'lead', ballot: ballot(at), from: 0, end, adopted: end, gaps: 0, by });
    };
    const [barrier, old] = [barrierEntry(1, '2.b', 10), { ...proposal, firstBallot: '1.a' }];
    lead('a', '1.a', 0, ['a', 'b']);
    propose('a', '1.a', 0, [barrierEntry(1, '1.a', 10), old], ['a']);
    lead('b', '2.b', 0, ['b', 'c']);
    propose('b', '2.b', 0, [barrier], ['b', 'c']);
    lead('c', '3.c', 2, ['a', 'c']);
    propose('c', '3.c', 0, [barrier, old], ['a', 'c']);
    for (const [slot, entry] of [barrier, old].entries()) trace('c', { event: 'apply', slot, entry, repeated: false });
    expect(violations).toEqual(expected);
  });
});
