import type { TraceEvent } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { EMPTY_LOG_HASH } from '../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import type { Order } from '../../packages/speculative-paxos/src/acceptor/log-merge.js';
import { ProgressTracker } from '../../packages/speculative-paxos/src/acceptor/progress-tracker.js';
import { placementOf } from '../../packages/speculative-paxos/src/view-quorums.js';
import { Acceptors, commandsOf, hashOf, logOf } from './acceptors.js';

describe('a leader', () => {
  test('keeps leading when it receives chosen commands that it already knows', () => {
    const nodes = new Acceptors('ABC').execute('A', 'x').receiveChosen('A', 'x', 0).lose();
    nodes.sendBetween('B', 'A', 'acceptor', { kind: 'facts', first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('x') }).lose();
    expect(nodes.fire('A', 'tell', 'acceptor').onWire()).toEqual(['A→B.acceptor sync', 'A→C.acceptor sync']);
  });

  test('campaigns for the next view when a command has waited too long', () => {
    const nodes = new Acceptors('ABC', [], { patience: 400 }).execute('A', 'x');
    const campaigns = [300, 401].map((ms) => {
      nodes.now += ms;
      return nodes.lose().fire('A', 'tell', 'acceptor').onWire().includes('A→B.acceptor begin');
    });
    expect(campaigns).toEqual([false, true]);
  });

  const leads = (names: string, began: number): ProgressTracker => {
    const log = logOf('');
    log.replace({ promised: 5, view: 5, order: 'network', began }, 0, commandsOf('xy'));
    return new ProgressTracker(placementOf({ playing: () => [...names] }), log, 'A', 0);
  };

  test('needs only a majority to choose the initial log of a network-ordered view', () => {
    const leadership = leads('ABC', 1);
    leadership.recordReply('B', 2, hashOf('xy'), 0);
    leadership.recordReply('C', 2, hashOf('xz'), 0);
    expect(leadership.chosen).toBe(1);
  });

  test('resends commands only to lagging nodes, not to nodes that are current or have diverged', () => {
    const leadership = leads('ABCDE', 0);
    const reply = (node: string, log: string): void => leadership.recordReply(node, log.length, hashOf(log), 0);
    reply('B', 'x');
    reply('C', 'xy');
    reply('D', 'x');
    reply('D', 'xz');
    expect([[...leadership.laggingNodes()], [...leadership.laggingNodes()]]).toEqual([[], ['B']]);
  });

  test('does not treat a reply about slots that it does not have as a divergence', () => {
    const leadership = leads('ABCDE', 0);
    leadership.recordReply('B', 7, hashOf('x'), 0);
    expect(leadership.respondentCount).toBe(1);
  });

  test('stops leading if it has lost its data', () => {
    const wire = new Acceptors('ABC').restart('A', 'lost').lose().fire('A', 'tell', 'acceptor').onWire();
    expect(wire.filter((line) => line.endsWith('sync'))).toEqual([]);
  });

  test('of a single-node group does not trace a command as chosen before it is durable', () => {
    const events: TraceEvent['event'][] = [];
    expect(new Acceptors('A', events).execute('A', 'x').runFor(100).gauges('A', 'acceptor').chosen).toBe(1);
    expect(events).not.toContain('choose');
  });
});

describe('a candidate', () => {
  test('resends its request only to silent nodes, and starts the view without them', () => {
    const nodes = new Acceptors('ABCDE').lose().fire('B', 'watch', 'acceptor');
    nodes.deliver('begin', 'B', 'C');
    nodes.deliver('reported', 'C', 'B');
    nodes.now += 50;
    expect(nodes.lose().fire('B', 'tell', 'acceptor').onWire()).toEqual(['A', 'D', 'E'].map((node) => `B→${node}.acceptor begin`));
    nodes.deliver('begin', 'B', 'D');
    nodes.deliver('reported', 'D', 'B');
    expect(nodes.gauges('B', 'acceptor').view).toBe(0);
    expect(nodes.fire('B', 'tell', 'acceptor').gauges('B', 'acceptor')).toMatchObject({ view: 1, order: 'leader' });
  });

  test('campaigns above the highest view that another node has promised, in any order of replies', () => {
    const nodes = new Acceptors('ABC').lose();
    for (const promised of [8, 5]) nodes.sendBetween('A', 'B', 'acceptor', { kind: 'outdated', promised });
    nodes.fire('B', 'watch', 'acceptor');
    expect(nodes.wire.map(({ message }) => message)).toMatchObject([{ view: 10 }, { view: 10 }]);
  });

  test('does not campaign if it has lost its data', () => {
    const nodes = new Acceptors('ABC').restart('C', 'lost').lose().fire('C', 'watch', 'acceptor');
    expect(nodes.onWire()).toEqual(['C→C.acceptor enrol']);
  });

  test('reports the silent nodes after a long campaign in which they had time to reply, until it enters a view', () => {
    const nodes = new Acceptors('ABC', [], { patience: 400, sync: 50 }).lose();
    const silence = (ms: number, ...timers: readonly string[]): unknown => {
      nodes.now += ms;
      for (const timer of timers) nodes.fire('B', timer, 'acceptor').lose();
      return nodes.gauges('B', 'acceptor').silence;
    };
    expect([silence(0, 'watch'), silence(300, 'tell'), silence(400, 'watch', 'tell')]).toEqual([undefined, undefined, undefined]);
    // B campaigns for another view, so the others get more time to reply.
    nodes.sendBetween('A', 'B', 'acceptor', { kind: 'outdated', promised: 5 });
    expect(silence(200, 'watch', 'tell')).toBeUndefined();
    expect(silence(100, 'tell')).toContain('no vote can come from A, C');
    nodes.receiveViewStart('B', 'x', 9);
    expect(silence(50, 'tell')).toBeUndefined();
  });

  test('picks leader ordering after a short-lived network-ordered view, and doubles that threshold up to a limit', () => {
    const nodes = new Acceptors('ABC', [], { calm: 1000 });
    let view = 0;
    const after = (order: Order, ms: number): unknown => {
      view += 3;
      for (const node of 'ABC')
        nodes.sendBetween('A', node, 'acceptor', { kind: 'enter', view, order, began: 0, first: 0, before: EMPTY_LOG_HASH, commands: [] });
      nodes.now += ms;
      nodes.lose().fire('C', 'watch', 'acceptor').deliver('begin', 'C', '*');
      nodes.deliver('reported', '*', 'C');
      return nodes.gauges('C', 'acceptor').order;
    };
    expect([after('network', 3999), after('leader', 10), after('network', 7999), after('network', 16_000)]).toEqual([
      'leader',
      'network',
      'leader',
      'network',
    ]);
    for (let i = 0; i < 10; i++) after('network', 0);
    expect([after('network', 127_999), after('network', 128_000)]).toEqual(['leader', 'network']);
  });
});
