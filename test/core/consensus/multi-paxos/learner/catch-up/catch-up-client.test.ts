import type { StateMachine } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { NO_BALLOT } from '../../../../../../packages/core/src/consensus/ballot.js';
import { CatchUpClient } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/catch-up-client.js';
import type { SnapshotRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { decodeChain } from '../../../../../../packages/core/src/replication/divergence/checksum-chain.js';
import { Replica } from '../../../../../../packages/core/src/replication/replica.js';
import { addressOf } from '../../../fixtures.js';
import { ListMachine } from '../../../list-machine.js';
import { RoleBench } from '../../../role-bench.js';
import { startLearner } from '../learner-bench.js';
import { CODECS, learning, MEBIBYTE, noop } from '../learner-fixtures.js';
import { replicaOf } from '../log-fixtures.js';

describe('a lagging learner', () => {
  test('buffers at most 64 MiB of entries after a gap, and executes them once the gap is filled', () => {
    const { learner, gauges } = learning();
    const large = { ...noop, payload: new Uint8Array(MEBIBYTE) };
    learner.chosen({ kind: 'chosen', first: 1, entries: Array.from({ length: 100 }, () => large), commit: 101 });
    expect(gauges).toMatchObject({ applied: 0, chosen: 101 });
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 101 });
    expect(gauges).toMatchObject({ applied: 64, chosen: 101, behind: 37 });
  });

  test('executes many early entries in several turns', () => {
    const { learner, sent, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 1, entries: Array.from({ length: 1000 }, () => noop), commit: 1001 });
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 1001 });
    const steps = [gauges.applied as number];
    while (sent.splice(0).some(({ kind }) => kind === 'synod:continueExecution')) {
      learner['synod:continueExecution']();
      steps.push(gauges.applied as number);
    }
    expect(steps.at(-1)).toBe(1001);
    expect(Math.max(...steps.map((applied, i) => applied - (steps[i - 1] ?? 0)))).toBeLessThan(200);
  });

  test('requests neither entries nor a snapshot while entries keep arriving', () => {
    const { learner, sent } = learning();
    const come = (first: number): void => learner.chosen({ kind: 'chosen', first, entries: [noop], commit: 100 });
    const asks = (kind: string): number => sent.filter((message) => message.kind === kind).length;
    come(0);
    come(1);
    learner.catchUpTimer();
    expect(asks('synod:catchUpRequest')).toBe(0);
    learner.catchUpTimer();
    expect(asks('synod:catchUpRequest')).toBe(1);
    come(2);
    const offer = (): void => learner.snapshotOffer({ kind: 'snapshotOffer', next: 100 }, addressOf('b', 'learner'));
    offer();
    expect(asks('snapshotRequest')).toBe(0);
    learner.catchUpTimer();
    learner.catchUpTimer();
    offer();
    expect(asks('snapshotRequest')).toBe(1);
  });

  test('requests more entries from the peer that sent some, once per distinct reply', () => {
    const { learner, sent } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 10 });
    for (let i = 0; i < 2; i++)
      learner['synod:catchUpResponse']({ kind: 'synod:catchUpResponse', first: 1, entries: [noop], commit: 10 }, addressOf('b', 'learner'));
    expect(sent.filter(({ kind }) => kind === 'synod:catchUpRequest')).toEqual([{ kind: 'synod:catchUpRequest', next: 2 }]);
  });

  test('asks the peer that sent the last entries once more, and then every learner and acceptor in turn', () => {
    const t = startLearner().receive({ kind: 'synod:catchUpResponse', first: 0, entries: [noop], commit: 10 }, 'learner@c');
    for (let retry = 0; retry < 6; retry++) t.fire('catchUp');
    expect(t.receiversOf('synod:catchUpRequest')).toEqual([
      'learner@c',
      'learner@c',
      'learner@b',
      'learner@c',
      'acceptor@b',
      'acceptor@c',
      'learner@b',
    ]);
  });

  describe('whose state is on disk', () => {
    const startOnDisk = () => {
      const disk = { isBusy: false };
      const space = { freeBytes: () => 0, write: () => undefined };
      const onDisk = { checkpoint: () => [], saved() {}, close() {}, bytes: () => 9, isBusy: () => disk.isBusy, scratchSpace: () => space };
      const replica = replicaOf(Object.assign(new ListMachine(), { onDisk }));
      return {
        disk,
        replica,
        t: startLearner({ replica })
          .receive({ kind: 'synod:catchUpResponse', first: 0, entries: [noop], commit: 10 }, 'learner@c')
          .clear(),
      };
    };

    test('fetches the next entries at once while its state machine is busy', () => {
      const { disk, t } = startOnDisk();
      disk.isBusy = true;
      for (const first of [1, 2, 2]) t.receive({ kind: 'synod:catchUpResponse', first, entries: [noop], commit: 10 }, 'learner@c');
      expect(t.take('synod:catchUpRequest')).toMatchObject([{ next: 2 }, { next: 3 }]);
    });

    test('keeps asking the peer that has the entries while it can take no more', () => {
      const { disk, t } = startOnDisk();
      disk.isBusy = true;
      for (let i = 0; i < 4; i++)
        t.receive({ kind: 'synod:catchUpResponse', first: 1, entries: [noop], commit: 10 }, 'learner@c').fire('catchUp');
      expect(new Set(t.receiversOf('synod:catchUpRequest'))).toEqual(new Set(['learner@c']));
    });

    test('keeps asking after an offer that is its only sign of a lag', () => {
      const t = startLearner({ replica: startOnDisk().replica }).clear();
      t.receive({ kind: 'snapshotOffer', next: 70 }, 'learner@b');
      expect(t.fire('catchUp').take('synod:catchUpRequest')).toMatchObject([{ next: 1 }]);
    });

    test('asks the other peers for the entries before it accepts the offer of a snapshot', () => {
      const { t } = startOnDisk();
      const offer = () => t.receive({ kind: 'snapshotOffer', next: 10 }, 'learner@b').take('snapshotRequest');
      t.fire('catchUp').fire('catchUp').clear();
      expect(offer()).toEqual([]);
      expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual(['learner@c']);
      t.now += 4 * DEFAULTS.retry;
      expect(offer()).toHaveLength(1);
    });
  });

  test('fetches one snapshot at a time, and none that is not ahead of its own state', () => {
    const { learner, sent } = learning();
    const offer = (next: number, node: string): void => learner.snapshotOffer({ kind: 'snapshotOffer', next }, addressOf(node, 'learner'));
    const requests = (): number => sent.filter(({ kind }) => kind === 'snapshotRequest').length;
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop, noop], commit: 10 });
    learner.catchUpTimer();
    learner.catchUpTimer();
    offer(2, 'b');
    expect(requests()).toBe(0);
    offer(10, 'b');
    offer(10, 'c');
    expect(requests()).toBe(1);
  });

  test('does not treat the index of a quorum read as chosen', () => {
    const { learner, gauges } = learning();
    const quorumRead = { by: new Set(['a', 'b']), era: 0, promised: NO_BALLOT };
    learner.query({ kind: 'query', origin: 'a', id: 1, index: 5, queries: [], quorumRead });
    expect(gauges).toMatchObject({ chosen: 0, behind: 0 });
    learner.query({ kind: 'query', origin: 'a', id: 2, index: 3, queries: [] });
    expect(gauges).toMatchObject({ chosen: 3, behind: 3 });
  });

  test('raises its commit index to the entries that it has executed', () => {
    const { learner, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop, noop], commit: 0 });
    expect(gauges).toMatchObject({ applied: 2, chosen: 2, behind: 0 });
  });

  test('resumes catching up if a fetched snapshot is older than its state by then', () => {
    const { learner, sent, timers, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 10 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 2 }, addressOf('b', 'learner'));
    const { transfer } = sent.at(-1) as SnapshotRequest;
    learner['synod:catchUpResponse'](
      { kind: 'synod:catchUpResponse', first: 0, entries: [noop, noop, noop], commit: 3 },
      addressOf('c', 'learner'),
    );
    const [bytes] = new Replica(new ListMachine() as StateMachine, CODECS, DEFAULTS.sessions).snapshot();
    const last = {
      kind: 'snapshotFragment',
      transfer,
      cut: 1,
      next: 2,
      fragment: 0,
      ends: true,
      last: true,
      bytes: bytes!,
    } as const;
    learner.snapshotFragment(last, addressOf('b', 'learner'));
    expect(gauges).toMatchObject({ applied: 3, behind: 7 });
    expect(timers.has('catchUp')).toBe(true);
  });

  test('requests each snapshot fragment separately, until the donor shows that it can stream them', () => {
    const { learner, sent } = learning();
    const donor = addressOf('b', 'learner');
    const asked = () => sent.splice(0).filter(({ kind }) => kind === 'snapshotRequest' || kind === 'synod:snapshotWindow');
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 10 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 2 }, donor);
    const { transfer } = sent.find(({ kind }) => kind === 'snapshotRequest') as SnapshotRequest;
    expect(asked()).toMatchObject([{ kind: 'synod:snapshotWindow' }, { kind: 'snapshotRequest', fragment: 0 }]);
    const bytes = new Uint8Array(1 << 18);
    const take = (fragment: number): void =>
      learner.snapshotFragment({ kind: 'snapshotFragment', transfer, cut: 1, next: 2, ends: false, last: false, bytes, fragment }, donor);
    take(0);
    expect(asked()).toMatchObject([{ kind: 'snapshotRequest', fragment: 1 }]);
    learner['synod:snapshotSizeOrGone']({ kind: 'synod:snapshotSizeOrGone', transfer, bytes: 1 << 24 }, donor);
    take(1);
    expect(asked()).toMatchObject([{ kind: 'synod:snapshotWindow', transfer, from: 2, end: 9 }]);
    // From here on the learner persists the fragments, and allows up to 16 MiB that are not yet durable.
    for (let i = 2; i < 70; i++) take(i);
    expect(asked().at(-1)).toMatchObject({ from: 8, end: 71 });
    learner['synod:fragmentDurable']({ kind: 'synod:fragmentDurable', transfer, fragment: 30 });
    expect(asked()).toMatchObject([{ from: 31, end: 77 }]);
  });

  test.each([
    ['64 MiB of queries', MEBIBYTE, 64],
    ['16 384 queries', 1, 16_384],
  ])('holds at most %s until their index is executed, and then answers them', (_, bytes, most) => {
    const { learner, sent } = learning();
    const ask = (id: number, index: number): void =>
      learner.query({ kind: 'query', origin: 'b', id, index, queries: [new Uint8Array(bytes)] });
    const answered = (): number => sent.filter(({ kind }) => kind === 'synod:queryResults').length;
    for (let id = 0; id < most + 10; id++) ask(id, 1);
    expect(answered()).toBe(0);
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 1 });
    expect(answered()).toBe(most);
    ask(-1, 2);
    learner.chosen({ kind: 'chosen', first: 1, entries: [noop], commit: 2 });
    expect(answered()).toBe(most + 1);
  });
});

describe('a catch-up client', () => {
  const RETRY_MS = 600;
  const [B, C] = [addressOf('b', 'learner'), addressOf('c', 'learner')];
  const LAST_FRAGMENT = { kind: 'snapshotFragment', transfer: 1, cut: 1, next: 9, fragment: 0, ends: true, last: true } as const;

  /** Returns a client on node a that has executed nothing, and knows that the slots below `commit` are chosen. */
  const clientOf = (commit: number, nodes = ['a', 'b', 'c']) => {
    const t = new RoleBench('learner');
    const replica = { next: 0, restoring: () => ({ add: () => {}, finish: () => {}, chain: decodeChain(undefined) }) };
    const client = new CatchUpClient(t.context, t.effects, { catchUpSources: { learners: nodes, acceptors: nodes } }, RETRY_MS, replica);
    t.role = { catchUpTimer: () => client.onTimer() };
    client.learnCommit(commit);
    client.requestSoon();
    const advance = (now: number, next: number): void => {
      [t.now, replica.next] = [now, next];
      client.executed();
    };
    return { t, client, advance };
  };

  test('keeps its commit index when a late message reports a lower one', () => {
    const { client } = clientOf(9);
    client.learnCommit(5);
    client.beforeExecution(5);
    expect(client.behind).toBe(9);
  });

  test('runs no timer and sends no request once it has caught up', () => {
    const { t, client, advance } = clientOf(9);
    client.continueFrom(B);
    advance(0, 9);
    expect([t.clear().fire('catchUp').take(), t.timers, clientOf(0).t.timers]).toEqual([[], {}, {}]);
  });

  /** Starts to fetch a snapshot from b, and returns the id of the transfer. */
  const fetchFromB = ({ t, client }: ReturnType<typeof clientOf>): number => {
    client.fetchSnapshotFrom('b', 9);
    return t.take('snapshotRequest')[0]?.transfer as number;
  };

  /** Returns a client that has just installed the slots below 9 from b, while those below 90 are chosen. */
  const installedClient = (stateBytes = 3) => {
    const bench = clientOf(90);
    bench.client.onFragment({ ...LAST_FRAGMENT, transfer: fetchFromB(bench), bytes: new Uint8Array(stateBytes) }, B);
    bench.advance(0, 9);
    bench.client.continueFromDonor(B);
    return bench;
  };

  test.each([
    { lastBytes: 3, maxTransfers: 64 },
    { lastBytes: 300_000, maxTransfers: 8 },
  ])('lets $maxTransfers groups copy at once after a snapshot of $lastBytes bytes', ({ lastBytes, maxTransfers }) => {
    const { link } = installedClient(lastBytes).client.fetcher;
    let transfers = 0;
    while (link.hasRoomForTransfer(0)) link.renewTransfer(`group-${transfers++}`, 0);
    expect(transfers).toBe(maxTransfers);
  });

  test('asks the other peers for the entries that it prefers, while other groups use up the link', () => {
    const { t, client } = installedClient();
    t.now = 30_000;
    for (let i = 0; i < 64; i++) client.fetcher.link.renewTransfer(`group-${i}`, t.now);
    client.onSnapshotOffer(90, B, true);
    t.clear();
    expect(t.fire('catchUp').take('synod:catchUpRequest')).toMatchObject([{ next: 9 }]);
  });

  test("reports at once that it copies from its donor's first response until it gives up", () => {
    const bench = clientOf(9);
    const { t, client } = bench;
    const transfer = fetchFromB(bench);
    expect([client.isCopying, t.timers.report]).toEqual([false, undefined]);
    client.onSnapshotSizeOrGone({ kind: 'synod:snapshotSizeOrGone', transfer, bytes: 5000 }, B);
    expect([client.isCopying, t.timers.report]).toEqual([true, 0]);
    t.effects.stopTimer('report');
    t.fire('catchUp').now = 10 * RETRY_MS;
    t.fire('catchUp');
    expect([client.isCopying, t.timers.report]).toEqual([false, 0]);
  });

  test("counts as copying again from an overflow of its buffer until it has reached the leader's dropped entries", () => {
    const { client, advance } = installedClient();
    expect(client.isCopying).toBe(false);
    client.onBufferFull(70);
    advance(100, 69);
    expect(client.isCopying).toBe(true);
    advance(200, 70);
    expect(client.isCopying).toBe(false);
  });

  test("returns to its donor instead of accepting another peer's snapshot, until the donor has timed out", () => {
    const { t, client } = installedClient();
    t.fire('catchUp').fire('catchUp');
    client.onSnapshotOffer(90, C);
    expect([client.isFetching, t.clear().fire('catchUp').receiversOf('synod:catchUpRequest')]).toEqual([false, ['learner@b']]);
    t.now = 10 * RETRY_MS;
    client.onSnapshotOffer(90, C);
    expect(client.isFetching).toBe(true);
  });

  test("requests no slot that is queued on the leader's link, until that link falls silent", () => {
    const { t, client, advance } = installedClient();
    client.onResponse(9, [{ ...noop, payload: new Uint8Array(200_000) }], 'b');
    advance(10, 40);
    client.onLeaderEntries(40);
    t.clear();
    client.continueFrom(B);
    expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual([]);
    t.now = 2 * RETRY_MS;
    expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual(['learner@b']);
  });

  test("requests no large response while its node's phase 1 advances", () => {
    const { t, client, advance } = installedClient();
    client.onResponse(9, [{ ...noop, payload: new Uint8Array(200_000) }], 'b');
    advance(10, 40);
    client.onPhase1Progress();
    t.clear();
    client.continueFrom(B);
    expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual([]);
    t.now = 2 * RETRY_MS;
    expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual(['learner@b']);
  });

  test('forgets its duplicates once a response is quick, and so repeats a lost request soon', () => {
    const { t, client, advance } = installedClient();
    const respond = (first: number): void => client.onResponse(first, [{ ...noop, payload: new Uint8Array(200_000) }], 'b');
    respond(9);
    advance(10, 10);
    client.continueFrom(B);
    for (const first of [9, 9, 10]) respond(first);
    advance(20, 11);
    client.continueFrom(B);
    t.clear().now = RETRY_MS + 400;
    expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual(['learner@b']);
  });

  test('allows for a large first response after a large snapshot', () => {
    const resendsAfter = (stateBytes: number): string[] =>
      Object.assign(installedClient(stateBytes).t.clear(), { now: RETRY_MS }).fire('catchUp').receiversOf('synod:catchUpRequest');
    expect([3, 200_000].map(resendsAfter)).toEqual([['learner@b'], []]);
  });

  test("reports its snapshot and the leader's queued entries as in transit, so that a fast learner fetches no votes for them", () => {
    const copying = clientOf(9);
    const transfer = fetchFromB(copying);
    expect(copying.client.isInTransit).toBe(false);
    copying.client.onSnapshotSizeOrGone({ kind: 'synod:snapshotSizeOrGone', transfer, bytes: 5000 }, B);
    expect(copying.client.isInTransit).toBe(true);

    const { client, advance } = installedClient(200_000);
    advance(10, 40);
    expect(client.isInTransit).toBe(false);
    client.onLeaderEntries(40);
    expect(client.isInTransit).toBe(true);
  });

  test("does not poll while the leader's entries keep arriving", () => {
    const polledAt = (now: number): number => {
      const { t, client } = clientOf(0);
      client.onLeaderEntries(0, true);
      t.now = now;
      client.poll();
      return t.take('synod:catchUpRequest').length;
    };
    expect([RETRY_MS, 3 * RETRY_MS].map(polledAt)).toEqual([0, 1]);
  });

  test('asks its own acceptor if there is no other node', () => {
    expect(clientOf(9, ['a']).t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual(['acceptor@a']);
  });

  test('waits a whole retry interval for its source, and accepts a snapshot only from that node, even while it advances', () => {
    const { t, client, advance } = clientOf(9);
    client.continueFrom(B);
    expect(t.timers.catchUp).toBe(RETRY_MS);
    advance(0, 1);
    for (const peer of [C, B]) client.onSnapshotOffer(9, peer);
    expect(t.receiversOf('snapshotRequest')).toEqual(['learner@b']);
  });

  test('asks its source again at the timeout, even if it has advanced meanwhile', () => {
    const { t, client, advance } = clientOf(9);
    client.continueFrom(C);
    advance(0, 1);
    expect(t.clear().fire('catchUp').take()).toEqual([{ kind: 'synod:catchUpRequest', next: 1, to: 'learner@c' }]);
  });

  test('accepts a snapshot offer if it has not advanced since the request that led to it', () => {
    const { client, advance } = clientOf(9);
    advance(0, 1);
    client.requestFromNextPeer();
    client.onSnapshotOffer(9, B);
    expect(client.isFetching).toBe(true);
  });

  test('requests no entries during a transfer, and resumes its requests once the donor has timed out', () => {
    const { t, client } = clientOf(9);
    client.onSnapshotOffer(9, C);
    expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual([]);
    t.now = 10 * RETRY_MS;
    expect([t.fire('catchUp').receiversOf('synod:catchUpRequest'), client.isFetching]).toEqual([['learner@b'], false]);
  });

  test('resumes its requests without waiting for a timeout if the donor has lost the snapshot', () => {
    const { t, client } = clientOf(9);
    client.onSnapshotOffer(9, C);
    client.onSnapshotSizeOrGone({ kind: 'synod:snapshotSizeOrGone', transfer: 1, bytes: 0 }, C);
    expect(t.timers.catchUp).toBe(RETRY_MS / 6);
  });

  test('keeps the retry timer of a transfer until its last fragment', () => {
    const timerAfter = (last: boolean): number | undefined => {
      const { t, client } = clientOf(9);
      client.onSnapshotOffer(9, B);
      client.onFragment({ ...LAST_FRAGMENT, last, bytes: new Uint8Array(1) }, B);
      return t.timers.catchUp;
    };
    expect([false, true].map(timerAfter)).toEqual([RETRY_MS, undefined]);
  });

  test('reports its lag with an estimated time, then a probation, and then nothing', () => {
    const { client, advance } = clientOf(0);
    client.learnCommit(100);
    client.onTimer();
    const statusAt = (now: number, next: number): string | undefined => {
      advance(now, next);
      return client.status;
    };
    expect([statusAt(0, 0), statusAt(2000, 20), statusAt(3000, 100), statusAt(5000, 100)]).toEqual([
      'it must still execute at least 100 slots of the log',
      'it must still execute at least 80 slots of the log, which takes about 8 s',
      'it has just reached the known end of the log, and must keep up for a moment',
      undefined,
    ]);
  });

  test('counts as lagging once it must ask a peer for entries', () => {
    const { t, client } = clientOf(0);
    client.learnCommit(3);
    client.requestSoon();
    expect(client.status).toBeUndefined();
    t.fire('catchUp');
    expect(client.status).toBe('it must still execute at least 3 slots of the log');
  });

  test('reports a lost state only until it has another', () => {
    const { client, advance } = clientOf(0);
    client.lostState('the file is gone');
    advance(0, 9);
    expect(client.status).toBeUndefined();
  });
});
