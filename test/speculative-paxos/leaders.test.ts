import type { TraceEvent } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { EMPTY_LOG_HASH } from '../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import type { Order } from '../../packages/speculative-paxos/src/acceptor/log-merge.js';
import { ProgressTracker } from '../../packages/speculative-paxos/src/acceptor/progress-tracker.js';
import { placementOf } from '../../packages/speculative-paxos/src/quorums-and-leader-rotation.js';
import { Acceptors, commandsOf, hashOf, logOf } from './acceptors.js';

describe('a leader', () => {
  test('goes on when it is told what it knows', () => {
    const nodes = new Acceptors('ABC').executes('A', 'x').hearsThatAllIsChosen('A', 'x', 0).lose();
    nodes.says('B', 'A', 'acceptor', { kind: 'facts', first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('x') }).lose();
    expect(nodes.fire('A', 'tell', 'acceptor').onWire()).toEqual(['A→B.acceptor sync', 'A→C.acceptor sync']);
  });

  test('stands for the next view when a command has waited for too long', () => {
    const nodes = new Acceptors('ABC', [], { patience: 400 }).executes('A', 'x');
    const stands = [300, 401].map((ms) => {
      nodes.now += ms;
      return nodes.lose().fire('A', 'tell', 'acceptor').onWire().includes('A→B.acceptor begin');
    });
    expect(stands).toEqual([false, true]);
  });

  const leads = (names: string, began: number): ProgressTracker => {
    const log = logOf('');
    log.replace({ promised: 5, view: 5, order: 'network', began }, 0, commandsOf('xy'));
    return new ProgressTracker(placementOf({ playing: () => [...names] }), log, 'A', 0);
  };

  test('takes for chosen what a majority has of that with which the view began, though the network orders what follows', () => {
    const leadership = leads('ABC', 1);
    leadership.recordReply('B', 2, hashOf('xy'), 0);
    leadership.recordReply('C', 2, hashOf('xz'), 0);
    expect(leadership.chosen).toBe(1);
  });

  test('sends commands again to who lacks them: not to who has them, or has executed others', () => {
    const leadership = leads('ABCDE', 0);
    const heard = (node: string, log: string): void => leadership.recordReply(node, log.length, hashOf(log), 0);
    heard('B', 'x');
    heard('C', 'xy');
    heard('D', 'x');
    heard('D', 'xz');
    expect([[...leadership.laggingNodes()], [...leadership.laggingNodes()]]).toEqual([[], ['B']]);
  });

  test('does not take a late answer, of slots that it knows no more, for one of another log', () => {
    const leadership = leads('ABCDE', 0);
    leadership.recordReply('B', 7, hashOf('x'), 0);
    expect(leadership.respondentCount).toBe(1);
  });

  test('leaves the lead to others if it has lost its data', () => {
    const wire = new Acceptors('ABC').restart('A', 'lost').lose().fire('A', 'tell', 'acceptor').onWire();
    expect(wire.filter((line) => line.endsWith('sync'))).toEqual([]);
  });

  test('that is alone does not trace what is chosen before it is durable', () => {
    const events: TraceEvent['event'][] = [];
    expect(new Acceptors('A', events).executes('A', 'x').runFor(100).gauges('A', 'acceptor').chosen).toBe(1);
    expect(events).not.toContain('choose');
  });
});

describe('an acceptor that wants to lead', () => {
  test('begins the view without those who do not answer, and asks only them again', () => {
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

  test('stands above the highest view that another has promised, in whatever order they say so', () => {
    const nodes = new Acceptors('ABC').lose();
    for (const promised of [8, 5]) nodes.says('A', 'B', 'acceptor', { kind: 'outdated', promised });
    nodes.fire('B', 'watch', 'acceptor');
    expect(nodes.wire.map(({ message }) => message)).toMatchObject([{ view: 10 }, { view: 10 }]);
  });

  test('may not, if it has lost its data', () => {
    const nodes = new Acceptors('ABC').restart('C', 'lost').lose().fire('C', 'watch', 'acceptor');
    expect(nodes.onWire()).toEqual(['C→C.acceptor enrol']);
  });

  test('says who is silent once it has tried for long and they had time to answer, until a view goes on', () => {
    const nodes = new Acceptors('ABC', [], { patience: 400, sync: 50 }).lose();
    const silence = (ms: number, ...timers: readonly string[]): unknown => {
      nodes.now += ms;
      for (const timer of timers) nodes.fire('B', timer, 'acceptor').lose();
      return nodes.gauges('B', 'acceptor').silence;
    };
    expect([silence(0, 'watch'), silence(300, 'tell'), silence(400, 'watch', 'tell')]).toEqual([undefined, undefined, undefined]);
    // It stands for another view, and they may answer to that.
    nodes.says('A', 'B', 'acceptor', { kind: 'outdated', promised: 5 });
    expect(silence(200, 'watch', 'tell')).toBeUndefined();
    expect(silence(100, 'tell')).toContain('no vote can come from A, C');
    nodes.hearsOfBeginning('B', 'x', 9);
    expect(silence(50, 'tell')).toBeUndefined();
  });

  test('orders itself after a view in which the network failed soon, and takes longer for soon each time, up to a limit', () => {
    const nodes = new Acceptors('ABC', [], { calm: 1000 });
    let view = 0;
    const after = (order: Order, ms: number): unknown => {
      view += 3;
      for (const node of 'ABC')
        nodes.says('A', node, 'acceptor', { kind: 'enter', view, order, began: 0, first: 0, before: EMPTY_LOG_HASH, commands: [] });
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
