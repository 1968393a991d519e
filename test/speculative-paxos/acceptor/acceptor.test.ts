import type { TraceEvent } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { EMPTY_LOG_HASH } from '../../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import type { Order } from '../../../packages/speculative-paxos/src/acceptor/log-merge.js';
import { type Command, sizeOf } from '../../../packages/speculative-paxos/src/command.js';
import { Acceptors, commandsOf, hashOf } from '../acceptors.js';

/** Returns three acceptors, of which C is in the leader-ordered view 1 with the log x. */
const following = (): Acceptors => new Acceptors('ABC').receiveViewStart('C', 'x', 1);

const orders = (nodes: Acceptors, view: number, after = 'x'): Acceptors =>
  nodes.sendFromClient('C', 'acceptor', { kind: 'follow', view, slot: after.length, before: hashOf(after), command: commandsOf('y')[0] });

const executed = (nodes: Acceptors): unknown => nodes.gauges('C', 'acceptor').executed;

describe('in a leader-ordered view, an acceptor executes', () => {
  test('the commands that the leader orders', () => {
    expect(executed(orders(following(), 1))).toBe(2);
  });

  test('nothing that the network delivers', () => {
    expect(executed(following().execute('C', 'y'))).toBe(1);
  });

  test('nothing that was ordered in another view', () => {
    expect(executed(orders(following(), 4))).toBe(1);
  });

  test.each(['z', 'xz'])('nothing that follows "%s", which is not its log', (after) => {
    expect(executed(orders(following(), 1, after))).toBe(1);
  });

  test("the part of the leader's log that extends its own", () => {
    const after = (log: string): unknown => executed(following().receiveViewStart('C', log, 1));
    expect(['xyz', 'x', 'z', 'zy'].map(after)).toEqual([3, 1, 1, 1]);
  });

  test('nothing after it has promised a later view', () => {
    const nodes = following().sendFromClient('C', 'acceptor', { kind: 'begin', view: 2, first: 0 });
    expect(executed(orders(nodes, 1))).toBe(1);
  });
});

test.each([{ window: 2 }, { windowBytes: 2 * sizeOf(commandsOf('x')[0] as Command) }])(
  'an acceptor executes at most one window of unchosen commands: %o',
  (settings) => {
    expect(executed(new Acceptors('ABC', [], settings).execute('C', 'xyz'))).toBe(2);
  },
);

test.each([{ window: 8 }, { windowBytes: 8 * sizeOf(commandsOf('x')[0] as Command) }])(
  'the window drains before it is full, without the periodic poll: %o',
  (settings) => {
    const nodes = new Acceptors('ABC', [], settings);
    for (const command of 'abcdefghijklmnopqrstuvwxyz') {
      for (const node of 'ABC') nodes.execute(node, command);
      nodes.deliverAll();
    }
    expect(executed(nodes)).toBe(26);
  },
);

describe('an acceptor that lacks chosen commands', () => {
  const receiveFacts = (before: string, commands: string, nodes = new Acceptors('ABC').execute('C', 'xy')): unknown => {
    nodes.sendFromClient('C', 'acceptor', { kind: 'facts', first: before.length, before: hashOf(before), commands: commandsOf(commands) });
    const { chosen } = nodes.gauges('C', 'acceptor');
    return [executed(nodes), chosen];
  };

  test('replaces its speculative commands with them', () => {
    expect([receiveFacts('', 'x'), receiveFacts('x', 'yz'), receiveFacts('x', 'z')]).toEqual([
      [2, 1],
      [3, 3],
      [2, 2],
    ]);
  });

  test('ignores commands that extend another log, and never shrinks its chosen prefix', () => {
    const knows = (): Acceptors => new Acceptors('ABC').execute('C', 'xy').receiveChosen('C', 'xy', 0);
    expect([receiveFacts('z', 'x'), receiveFacts('', '', knows()), receiveFacts('', 'x', knows())]).toEqual([
      [2, 0],
      [2, 2],
      [2, 2],
    ]);
  });

  test('receives from its peers the chosen commands that follow its own', () => {
    const help = (chosen: number): readonly object[] => {
      const nodes = new Acceptors('ABC').execute('B', 'xyz').receiveChosen('B', 'xy', 0).lose();
      nodes.fire('C', 'watch', 'acceptor');
      const [envelope] = nodes.take(({ to }) => to.node === 'B');
      nodes.lose().deliverEnvelope({ ...(envelope as NonNullable<typeof envelope>), message: { kind: 'lack', view: 0, chosen } as never });
      return nodes.take(({ to }) => to.node === 'C').map(({ message }) => message);
    };
    expect(help(1)).toMatchObject([{ kind: 'facts', first: 1, before: hashOf('x'), commands: commandsOf('y') }]);
    expect([help(2), help(7)]).toEqual([[], []]);
  });
});

describe('a leader', () => {
  /** Runs a sync of A with these nodes, and returns the length of its chosen prefix. */
  const exchange = (nodes: Acceptors, ...from: string[]): unknown => {
    nodes.fire('A', 'tell', 'acceptor').deliver('sync', 'A', from.join());
    for (const node of from) nodes.deliver('synced', node, 'A');
    return nodes.lose().gauges('A', 'acceptor').chosen;
  };

  test('needs all three acceptors to choose a network-ordered command', () => {
    const nodes = new Acceptors('ABC');
    for (const node of 'ABC') nodes.execute(node, 'x');
    nodes.lose();
    expect([exchange(nodes, 'B'), exchange(nodes, 'C')]).toEqual([0, 1]);
  });

  test('needs two of three acceptors to choose the initial log, or a command that it has ordered', () => {
    const nodes = new Acceptors('ABC');
    for (const node of 'ABC') nodes.receiveViewStart(node, 'x', 3);
    expect(exchange(nodes, 'B')).toBe(1);
    nodes.execute('A', 'y').deliver('follow', 'A', 'B');
    expect([exchange(nodes, 'C'), exchange(nodes, 'B')]).toEqual([1, 2]);
  });

  test('ignores sync replies from another view', () => {
    const nodes = new Acceptors('ABC');
    for (const node of 'ABC') nodes.execute(node, 'x');
    nodes.fire('A', 'tell', 'acceptor').deliver('sync', 'A', '*');
    const late = nodes.take(({ message }) => message.kind === 'synced');
    nodes.receiveViewStart('A', 'x', 3);
    for (const envelope of late) nodes.deliverEnvelope(envelope);
    expect([late.length, nodes.gauges('A', 'acceptor')]).toMatchObject([2, { view: 3, chosen: 0 }]);
  });

  test('campaigns itself if a view that it has promised never starts', () => {
    const nodes = new Acceptors('ABC').sendFromClient('A', 'acceptor', { kind: 'begin', view: 1, first: 0 }).lose();
    nodes.fire('A', 'watch', 'acceptor');
    expect(nodes.onWire()).toEqual(['A→B.acceptor begin', 'A→C.acceptor begin']);
  });

  test('keeps leading when it receives chosen commands that it already knows', () => {
    const nodes = new Acceptors('ABC').execute('A', 'x').receiveChosen('A', 'x', 0).lose();
    nodes.sendBetween('B', 'A', 'acceptor', { kind: 'facts', first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('x') }).lose();
    expect(nodes.fire('A', 'tell', 'acceptor').onWire()).toEqual(['A→B.acceptor sync', 'A→C.acceptor sync']);
  });

  test('campaigns for the next view when a command has waited too long', () => {
    const nodes = new Acceptors('ABC', [], { timeout: 400 }).execute('A', 'x');
    const campaigns = [300, 401].map((ms) => {
      nodes.now += ms;
      return nodes.lose().fire('A', 'tell', 'acceptor').onWire().includes('A→B.acceptor begin');
    });
    expect(campaigns).toEqual([false, true]);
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

describe('an acceptor that campaigns for a view', () => {
  /** B campaigns for view 1, and the reports of the others are in flight. */
  const reported = (nodes = new Acceptors('ABC')) => {
    nodes.fire('B', 'watch', 'acceptor').deliver('begin', 'B', '*');
    return { nodes, reports: nodes.take(({ message }) => message.kind === 'reported') };
  };
  const viewOf = (nodes: Acceptors): unknown => nodes.gauges('B', 'acceptor').view;

  test('starts it once all nodes have reported', () => {
    const { nodes, reports } = reported();
    for (const envelope of reports) nodes.deliverEnvelope(envelope);
    expect([reports.length, viewOf(nodes)]).toEqual([2, 1]);
  });

  test('does not start it after promising a later view', () => {
    const { nodes, reports } = reported();
    nodes.sendFromClient('B', 'acceptor', { kind: 'begin', view: 2, first: 0 });
    for (const envelope of reports) nodes.deliverEnvelope(envelope);
    expect(viewOf(nodes)).toBe(0);
  });

  test('ignores reports for another view', () => {
    const { nodes, reports } = reported();
    nodes.sendBetween('C', 'B', 'acceptor', { kind: 'outdated', promised: 2 });
    nodes.fire('B', 'watch', 'acceptor').lose();
    for (const envelope of reports) nodes.deliverEnvelope(envelope);
    expect(viewOf(nodes)).toBe(0);
  });

  test('keeps requesting the same view until it is rejected, so that it does not disrupt later views', () => {
    const nodes = new Acceptors('ABC').fire('B', 'watch', 'acceptor').lose();
    const asked = [1, 2].map(() => nodes.fire('B', 'watch', 'acceptor').take(({ message }) => message.kind === 'begin'));
    expect(asked.flat().map(({ message }) => message)).toEqual(new Array(4).fill({ kind: 'begin', view: 1, first: 0 }));
    nodes.sendBetween('C', 'B', 'acceptor', { kind: 'outdated', promised: 2 });
    nodes.fire('B', 'watch', 'acceptor');
    expect(nodes.wire.map(({ message }) => message)).toMatchObject([{ view: 4 }, { view: 4 }]);
  });

  test('does not start it after learning of commands that a later view has chosen', () => {
    const { nodes, reports } = reported(new Acceptors('ABC').execute('B', 'x'));
    nodes.receiveChosen('B', 'x', 4);
    for (const envelope of reports) nodes.deliverEnvelope(envelope);
    expect(viewOf(nodes)).toBe(0);
  });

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
    const nodes = new Acceptors('ABC', [], { timeout: 400, sync: 50 }).lose();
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
    const nodes = new Acceptors('ABC', [], { cooldown: 1000 });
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

/** The messages that ask an acceptor for a promise or a vote. */
const ASKED = {
  deliver: { command: commandsOf('x')[0] },
  begin: { view: 1, first: 0 },
  enter: { view: 1, order: 'network', began: 1, first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('x') },
  sync: { view: 0, length: 2, chosen: 0, hash: EMPTY_LOG_HASH },
} as const;

test.each(Object.entries(ASKED))('an acceptor that has lost its data ignores "%s"', (kind, asked) => {
  const nodes = new Acceptors('ABC').restart('C', 'lost');
  expect([nodes.answers('A', 'C', { kind, ...asked }), nodes.gauges('C', 'acceptor')]).toMatchObject([[], { view: 0, executed: 0 }]);
});

test('an acceptor neither persists nor sends anything until an installed snapshot is durable', () => {
  const nodes = new Acceptors('ABC').installSnapshot('C', 'yz');
  const persisted = (): number => [...(nodes.storedData('C').roles.get('acceptor')?.records ?? [])].length;
  const untilDurable = nodes.onWire();
  expect([persisted(), executed(nodes)]).toEqual([0, 2]);
  for (const [kind, asked] of Object.entries(ASKED)) nodes.sendBetween('A', 'C', 'acceptor', { kind, ...asked });
  nodes.sendBetween('A', 'C', 'acceptor', { kind: 'facts', first: 2, before: hashOf('yz'), commands: commandsOf('x') });
  nodes.fire('C', 'watch', 'acceptor');
  expect([persisted(), nodes.onWire()]).toEqual([0, untilDurable]);
  nodes.deliverAll().execute('C', 'x');
  expect(persisted()).toBe(1);
});
