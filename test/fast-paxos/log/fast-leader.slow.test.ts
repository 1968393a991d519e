import { type Entry, EntryType, emptyEntry, type Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { CollisionRate } from '../../../packages/fast-paxos/src/log/collision-rate.js';
import type { FastPaxosMessage } from '../../../packages/fast-paxos/src/log/messages.js';
import type { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { everywhere, executed, FIVE, happened, opened } from './opened.js';

const BALLOT = { round: 1, node: 'A' };
const WINDOW = 16;
const REQUEST = { kind: 'request', origin: 'B', session: 1, seq: 7, floor: 1, hops: 0, learner: '', payload: new Uint8Array(0) } as const;

const chosen = (t: ScriptedCluster): number => Number(t.gauges('A', 'leader').chosen);

/** Sends the coordinator a forged message from a proposer. */
const forge = (t: ScriptedCluster, from: string, message: FastPaxosMessage): ScriptedCluster =>
  t.send(`${from}→A`, 'proposer', 'leader', message);

describe('the window of a coordinator', () => {
  test('is full once its last slot has a proposal, even if the other slots are empty', () => {
    const t = opened(['B'], {}, FIVE, { window: { slots: WINDOW, bytes: 1 << 20 } });
    forge(t, 'C', { kind: 'fastPropose', ballot: BALLOT, first: chosen(t) + WINDOW - 1, entries: [emptyEntry(EntryType.Noop, 0)] });
    t.lose('*→*');
    t.send('B→A', 'proposer', 'leader', REQUEST);
    // The request waits for capacity, instead of being proposed repeatedly beyond the window.
    expect(t.traced.filter(({ event }) => event === 'lost')).toEqual([]);
    expect(t.onWire('A→*')).toEqual([]);
    t.runFor(1000);
    expect(t.traced.filter(({ event, node, entry }) => event === 'apply' && node === 'A' && (entry as Entry).seq === 7)).toHaveLength(1);
  });

  test('has its gaps filled with one message per acceptor', () => {
    const t = opened(['B'], {}, FIVE, { window: { slots: WINDOW, bytes: 1 << 20 } });
    const first = chosen(t);
    forge(t, 'C', { kind: 'fastPropose', ballot: BALLOT, first: first + WINDOW - 1, entries: [emptyEntry(EntryType.Noop, 0)] });
    const sent: string[] = [];
    for (let i = 0; i < 80 && chosen(t) === first; i++) {
      t.wait(5);
      sent.push(...t.onWire('A→*').filter((line) => line.includes('fastPropose')));
      t.deliverAll();
    }
    expect(sent.toSorted()).toEqual(['A→B fastPropose', 'A→C fastPropose', 'A→D fastPropose', 'A→E fastPropose']);
  });

  test('also bounds the acceptors, so no read waits for a slot beyond it', () => {
    const t = opened(['B'], {}, FIVE, { window: { slots: WINDOW, bytes: 1 << 20 } });
    // Forge a proposal from a node that knows more decisions than the coordinator.
    const ahead = { kind: 'fastPropose', ballot: BALLOT, first: chosen(t) + WINDOW + 2, entries: [emptyEntry(EntryType.Noop, 0)] };
    t.send('C→D', 'proposer', 'acceptor', ahead as never);
    // Mute B and C, so that D confirms the read.
    const read = t.lose('*→*').mute('B,C→A', 'synod:heartbeatAck').query('C');
    t.runFor(300);
    expect(t.outcome(read)).toEqual(['hello from B']);
  });

  test('does not grow with proposals, votes or heartbeat replies beyond it', () => {
    const t = opened(['B'], {}, FIVE, { window: { slots: WINDOW, bytes: 1 << 20 } });
    const open = (): unknown => t.gauges('A', 'leader').open;
    const beyond = { first: chosen(t) + WINDOW, entries: [emptyEntry(EntryType.Noop, 0)] };
    forge(t, 'C', { kind: 'fastPropose', ballot: BALLOT, ...beyond });
    t.send('C→A', 'acceptor', 'leader', { kind: 'fastAccepted', at: { ...BALLOT, step: -1 }, ...beyond } as Message);
    expect(open()).toBe(0);
    t.lose('*→*').query('A');
    t.deliver('A→C,D', 'heartbeat');
    for (const { from, message } of t.hold('C,D→A', 'synod:heartbeatAck'))
      t.send(`${from.node}→A`, 'acceptor', 'leader', { ...message, end: 90 } as Message);
    expect(open()).toBe(WINDOW);
  });
});

test('a linearizable read waits for a classic quorum, because a majority may follow another leader', () => {
  const t = opened();
  const read = t.query('A');
  t.deliver('A→B', 'heartbeat').deliver('B→A', 'synod:heartbeatAck');
  expect(t.outcome(read)).toBeUndefined();
  t.deliver('A→C', 'heartbeat').deliver('C→A', 'synod:heartbeatAck');
  expect(t.outcome(read)).toHaveLength(3);
});

describe('a coordinator', () => {
  test('proposes a tick again that lost its slot, since no proposer retries it', () => {
    const t = opened();
    const ticks = () =>
      t.traced.filter(({ event, entry, node }) => event === 'apply' && node === 'A' && (entry as Entry).type === EntryType.Tick);
    t.submit('C', 'y');
    t.deliver('C→B,D,E', 'fastPropose').lose('*→*');
    t.trigger('A', 'leader', { kind: 'learnerState', next: chosen(t), behind: 0, time: 0, deadline: t.scheduler.now() + 1 } as never);
    t.wait(2).deliverAll();
    t.runFor(500);
    expect(executed(t)).toEqual(everywhere('y'));
    expect(ticks()).toHaveLength(1);
  });

  test('carries proposals without votes over to the next ballot when it closes the current one', () => {
    const t = opened();
    const x = t.submit('B', 'x');
    const y = t.submit('C', 'y');
    t.deliver('B→A', 'fastPropose').deliver('C→A', 'fastPropose').lose('*→*');
    t.trigger('A', 'leader', { kind: 'fallBack', ballot: BALLOT, reason: 'told so' } as never);
    // No time passes, so no proposer retries.
    t.deliverAll();
    expect(t.applied('A').slice(3)).toEqual(['x', 'y']);
    expect([t.outcome(x), t.outcome(y)]).toEqual([4, 5]);
  });

  test('carries unconfirmed reads over to the next ballot when it closes the current one', () => {
    const t = opened();
    const read = t.query('A');
    t.lose('*→*').trigger('A', 'leader', { kind: 'fallBack', ballot: BALLOT, reason: 'told so' } as never);
    // No time passes, so no proposer retries.
    t.deliverAll();
    expect(t.outcome(read)).toHaveLength(3);
  });

  test('does not open its ballot before a fast quorum has answered it', () => {
    const t = opened().crash('A').crash('E').runFor(3000);
    expect(FIVE.filter((node) => node !== 'A' && node !== 'E' && t.leads(node))).toHaveLength(1);
    expect(happened(t, 'open')).toBe(false);
  });

  test('closes a ballot once despite many collisions, and opens the next after the usual pause', () => {
    const t = opened(undefined, { holdOff: 200 });
    const first = chosen(t);
    const vote = (nodes: readonly string[], entry: Entry): void => {
      const vote = { kind: 'fastAccepted', at: { ...BALLOT, step: -1 }, first, entries: new Array<Entry>(64).fill(entry) };
      for (const node of nodes) t.send(`${node}→A`, 'acceptor', 'leader', vote as Message);
    };
    vote(['B', 'C'], emptyEntry(EntryType.Tick, 0));
    vote(['D', 'E'], emptyEntry(EntryType.Noop, 0));
    t.runFor(100);
    expect([happened(t, 'fallBack'), t.gauges('A', 'leader').fast]).toEqual([true, false]);
    t.runFor(250);
    expect(t.gauges('A', 'leader').fast).toBe(true);
    t.trigger('A', 'leader', { kind: 'fallBack', ballot: BALLOT, reason: 'told so late' } as Message);
    expect([t.leads('A'), t.gauges('A', 'leader').fast]).toEqual([true, true]);
  });

  test('closes its ballot when the log is half full, because fast proposals bypass backpressure', () => {
    const t = opened(undefined, {}, undefined, { snapshot: { slots: 1000, bytes: 2000 }, logBytes: 8000 });
    t.mute('*→A', 'synod:progressReport');
    const reasons = (): readonly unknown[] => t.traced.filter(({ event }) => event === 'fallBack').map(({ reason }) => reason);
    t.submit('B', 'x'.repeat(3000));
    t.runFor(100);
    expect(reasons()).toEqual([]);
    t.submit('B', 'x'.repeat(3000));
    t.runFor(100);
    expect(reasons()).toEqual(['the log is full']);
  });

  test('tracks the bytes that cannot be truncated, whether its ballot is open or closed', () => {
    const t = opened();
    const grows = (): number => {
      const bytes = () => Number(t.gauges('A', 'leader').unforgettableBytes);
      const before = bytes();
      for (let i = 0; i < 4; i++) {
        t.submit('A', 'x'.repeat(1000));
        t.deliverAll();
      }
      return Math.floor((bytes() - before) / 1000);
    };
    const open = grows();
    t.trigger('A', 'leader', { kind: 'fallBack', ballot: BALLOT, reason: 'told so' } as Message).deliverAll();
    expect([open, grows()]).toEqual([4, 4]);
  });

  test('abandons a ballot only once, although several of its slots are stuck', () => {
    const t = opened(undefined, { timeout: 5 }, undefined, {}, { recovery: () => undefined });
    for (const command of ['x1', 'x2']) t.submit('B', command);
    for (const command of ['y1', 'y2']) t.submit('C', command);
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').deliverAll().runFor(400);
    expect(t.traced.filter(({ event }) => event === 'fallBack')).toHaveLength(1);
    expect(t.applied('A')).toHaveLength(7);
  });

  test('proposes a session opening again that lost its slot, although other openings are decided', () => {
    const t = opened();
    t.submit('D', 'hello');
    t.deliverAll().submit('C', 'y');
    t.deliver('C→B,D,E', 'fastPropose').hold('*→A', 'fastPropose', 'fastAccepted');
    const z = t.submit('E', 'z');
    t.deliver('E→A', 'request').deliverAll();
    expect(t.outcome(z)).toEqual(expect.any(Number));
  });

  test('announces its open ballot to an unlisted proposer, but not before it is open', () => {
    const t = opened();
    t.trigger('A', 'leader', { kind: 'fallBack', ballot: BALLOT, reason: 'told so' } as Message).deliverAll();
    forge(t, 'guest', { ...REQUEST, origin: 'guest' });
    expect([t.leads('A'), t.onWire('A→guest')]).toEqual([true, []]);
    t.wait(51);
    expect(t.onWire('A→guest')).toEqual(['A→guest opened']);
  });

  test('stops announcing to an unlisted proposer after ten seconds of silence', () => {
    const t = opened([], {}, FIVE, { heartbeat: 1000, election: { min: 3000, max: 6000 } })
      .wait(1000)
      .deliverAll();
    forge(t, 'guest', { kind: 'fastPropose', ballot: BALLOT, first: 0, entries: [] }).lose('*→*');
    const announcements = Array.from({ length: 12 }, () => {
      const lines = t.wait(1000).onWire('A→guest');
      t.deliverAll();
      return lines.length;
    });
    expect(announcements).toEqual([...new Array(10).fill(1), 0, 0]);
  });

  test('stops announcing an open ballot when it loses leadership', () => {
    const t = opened();
    expect(t.gauges('A', 'leader').fast).toBe(true);
    t.cut('A→*', '*→A').runFor(5000).heal();
    expect(t.gauges('A', 'leader').fast).toBe(false);
    forge(t, 'guest', { ...REQUEST, origin: 'guest' });
    expect(t.onWire('A→guest')).toEqual([]);
  });

  test('announces its open ballot to at most the 1,024 most recent unlisted proposers', () => {
    const t = opened();
    for (let i = 0; i < 1100; i++) forge(t, `guest${i}`, { kind: 'fastPropose', ballot: BALLOT, first: 0, entries: [] });
    t.lose('*→*').wait(51);
    const announcements = t.onWire('A→*').filter((line) => line.startsWith('A→guest'));
    expect(announcements).toHaveLength(1024);
    expect(announcements.at(-1)).toBe('A→guest1099 opened');
  });

  test('backs off its requests for votes, and does not mistake slow replies for a stuck slot', () => {
    const t = opened();
    t.cut('B→*', 'C→*', 'D→*', 'E→*');
    const x = t.submit('A', 'x');
    t.wait(300).heal();
    expect(t.onWire('A→B').filter((line) => line.includes('fastPropose'))).toHaveLength(2);
    t.runFor(500);
    expect(happened(t, 'fallBack')).toBe(false);
    expect(t.outcome(x)).toBe(4);
  });
});

test('the pause after too many collisions doubles up to sixteen times its length, and resets when collisions are rare', () => {
  const rate = new CollisionRate({ collisions: 0.25, holdOff: 100 });
  let now = 0;
  /** Returns the pause in ms if this many of 32 slots collide. */
  const pauseAfter = (collided: number): number => {
    for (let i = 0; i < 32; i++) rate.decided(i < collided ? 'after a collision' : 'fast');
    if (rate.reasonToClose(now) !== undefined) rate.closed(now);
    const closed = now;
    while (rate.reasonToClose(now) !== undefined) now += 100;
    return now - closed;
  };
  expect([9, 9, 9, 9, 9, 9, 8, 9].map(pauseAfter)).toEqual([100, 200, 400, 800, 1600, 1600, 0, 100]);
});
