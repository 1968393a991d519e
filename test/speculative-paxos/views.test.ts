import { describe, expect, test } from 'vitest';
import { EMPTY_LOG_HASH } from '../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import { type Command, sizeOf } from '../../packages/speculative-paxos/src/command.js';
import { Acceptors, commandsOf, hashOf } from './acceptors.js';

/** Of three acceptors C, in view 1: its leader orders the commands, and has ordered x. */
const following = (): Acceptors => new Acceptors('ABC').hearsOfBeginning('C', 'x', 1);

const orders = (nodes: Acceptors, view: number, after = 'x'): Acceptors =>
  nodes.say('C', 'acceptor', { kind: 'follow', view, slot: after.length, before: hashOf(after), command: commandsOf('y')[0] });

const executed = (nodes: Acceptors): unknown => nodes.gauges('C', 'acceptor').executed;

describe('in a view that its leader orders, an acceptor executes', () => {
  test('what the leader says', () => {
    expect(executed(orders(following(), 1))).toBe(2);
  });

  test('nothing that the network delivers', () => {
    expect(executed(following().executes('C', 'y'))).toBe(1);
  });

  test('nothing that was ordered in another view', () => {
    expect(executed(orders(following(), 4))).toBe(1);
  });

  test.each(['z', 'xz'])('nothing that comes after "%s", which its log does not end with', (after) => {
    expect(executed(orders(following(), 1, after))).toBe(1);
  });

  test('of the log of its leader what continues its own', () => {
    const after = (log: string): unknown => executed(following().hearsOfBeginning('C', log, 1));
    expect(['xyz', 'x', 'z', 'zy'].map(after)).toEqual([3, 1, 1, 1]);
  });

  test('nothing more once it has promised another', () => {
    const nodes = following().say('C', 'acceptor', { kind: 'begin', view: 2, first: 0 });
    expect(executed(orders(nodes, 1))).toBe(1);
  });
});

test.each([{ window: 2 }, { windowBytes: 2 * sizeOf(commandsOf('x')[0] as Command) }])(
  'an acceptor executes no more than its window before any of it is chosen: %o',
  (settings) => {
    expect(executed(new Acceptors('ABC', [], settings).executes('C', 'xyz'))).toBe(2);
  },
);

describe('an acceptor that lacks what is chosen', () => {
  const told = (before: string, commands: string, nodes = new Acceptors('ABC').executes('C', 'xy')): unknown => {
    nodes.say('C', 'acceptor', { kind: 'facts', first: before.length, before: hashOf(before), commands: commandsOf(commands) });
    const { chosen } = nodes.gauges('C', 'acceptor');
    return [executed(nodes), chosen];
  };

  test('takes it in the place of what it has executed', () => {
    expect([told('', 'x'), told('x', 'yz'), told('x', 'z')]).toEqual([
      [2, 1],
      [3, 3],
      [2, 2],
    ]);
  });

  test('takes nothing that continues another log, and knows no less than before', () => {
    const knows = (): Acceptors => new Acceptors('ABC').executes('C', 'xy').hearsThatAllIsChosen('C', 'xy', 0);
    expect([told('z', 'x'), told('', '', knows()), told('', 'x', knows())]).toEqual([
      [2, 0],
      [2, 2],
      [2, 2],
    ]);
  });

  test('is told by others what follows on what it has, as far as they know that to be chosen', () => {
    const help = (chosen: number): readonly object[] => {
      const nodes = new Acceptors('ABC').executes('B', 'xyz').hearsThatAllIsChosen('B', 'xy', 0).lose();
      nodes.fire('C', 'watch', 'acceptor');
      const [said] = nodes.take(({ to }) => to.node === 'B');
      nodes.lose().hand({ ...(said as NonNullable<typeof said>), message: { kind: 'lack', view: 0, chosen } as never });
      return nodes.take(({ to }) => to.node === 'C').map(({ message }) => message);
    };
    expect(help(1)).toMatchObject([{ kind: 'facts', first: 1, before: hashOf('x'), commands: commandsOf('y') }]);
    expect([help(2), help(7)]).toEqual([[], []]);
  });
});

describe('a leader', () => {
  /** A asks how far the others are, and these answer. */
  const hears = (nodes: Acceptors, ...from: string[]): unknown => {
    nodes.fire('A', 'tell', 'acceptor').deliver('sync', 'A', from.join());
    for (const node of from) nodes.deliver('synced', node, 'A');
    return nodes.lose().gauges('A', 'acceptor').chosen;
  };

  test('takes for chosen what all three have executed, as the network delivered it', () => {
    const nodes = new Acceptors('ABC');
    for (const node of 'ABC') nodes.executes(node, 'x');
    nodes.lose();
    expect([hears(nodes, 'B'), hears(nodes, 'C')]).toEqual([0, 1]);
  });

  test('takes for chosen what two of three have, as it has ordered that or begun with it', () => {
    const nodes = new Acceptors('ABC');
    for (const node of 'ABC') nodes.hearsOfBeginning(node, 'x', 3);
    expect(hears(nodes, 'B')).toBe(1);
    nodes.executes('A', 'y').deliver('follow', 'A', 'B');
    expect([hears(nodes, 'C'), hears(nodes, 'B')]).toEqual([1, 2]);
  });

  test('counts no acceptor that had its log in another view', () => {
    const nodes = new Acceptors('ABC');
    for (const node of 'ABC') nodes.executes(node, 'x');
    nodes.fire('A', 'tell', 'acceptor').deliver('sync', 'A', '*');
    const late = nodes.take(({ message }) => message.kind === 'synced');
    nodes.hearsOfBeginning('A', 'x', 3);
    for (const said of late) nodes.hand(said);
    expect([late.length, nodes.gauges('A', 'acceptor')]).toMatchObject([2, { view: 3, chosen: 0 }]);
  });

  test('that has promised a view which nobody begins stands for the next itself', () => {
    const nodes = new Acceptors('ABC').say('A', 'acceptor', { kind: 'begin', view: 1, first: 0 }).lose();
    nodes.fire('A', 'watch', 'acceptor');
    expect(nodes.onWire()).toEqual(['A→B.acceptor begin', 'A→C.acceptor begin']);
  });
});

describe('an acceptor that stands for a view', () => {
  /** B stands for view 1, and the others have reported their logs. */
  const reported = (nodes = new Acceptors('ABC')) => {
    nodes.fire('B', 'watch', 'acceptor').deliver('begin', 'B', '*');
    return { nodes, reports: nodes.take(({ message }) => message.kind === 'reported') };
  };
  const viewOf = (nodes: Acceptors): unknown => nodes.gauges('B', 'acceptor').view;

  test('begins it once all have reported', () => {
    const { nodes, reports } = reported();
    for (const said of reports) nodes.hand(said);
    expect([reports.length, viewOf(nodes)]).toEqual([2, 1]);
  });

  test('does not begin it any more once it has promised another', () => {
    const { nodes, reports } = reported();
    nodes.say('B', 'acceptor', { kind: 'begin', view: 2, first: 0 });
    for (const said of reports) nodes.hand(said);
    expect(viewOf(nodes)).toBe(0);
  });

  test('counts no report for another view', () => {
    const { nodes, reports } = reported();
    nodes.says('C', 'B', 'acceptor', { kind: 'outdated', promised: 2 });
    nodes.fire('B', 'watch', 'acceptor').lose();
    for (const said of reports) nodes.hand(said);
    expect(viewOf(nodes)).toBe(0);
  });

  test('asks on for the same view until a majority has answered: others may hear it, and go on in a later one', () => {
    const nodes = new Acceptors('ABC').fire('B', 'watch', 'acceptor').lose();
    const asked = [1, 2].map(() => nodes.fire('B', 'watch', 'acceptor').take(({ message }) => message.kind === 'begin'));
    expect(asked.flat().map(({ message }) => message)).toEqual(new Array(4).fill({ kind: 'begin', view: 1, first: 0 }));
    nodes.says('C', 'B', 'acceptor', { kind: 'outdated', promised: 2 });
    nodes.fire('B', 'watch', 'acceptor');
    expect(nodes.wire.map(({ message }) => message)).toMatchObject([{ view: 4 }, { view: 4 }]);
  });

  test('does not begin it once it knows that more is chosen: that was in a later one', () => {
    const { nodes, reports } = reported(new Acceptors('ABC').executes('B', 'x'));
    nodes.hearsThatAllIsChosen('B', 'x', 4);
    for (const said of reports) nodes.hand(said);
    expect(viewOf(nodes)).toBe(0);
  });
});

/** What may ask an acceptor for a promise or a vote. */
const ASKED = {
  deliver: { command: commandsOf('x')[0] },
  begin: { view: 1, first: 0 },
  enter: { view: 1, order: 'network', began: 1, first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('x') },
  sync: { view: 0, length: 2, chosen: 0, hash: EMPTY_LOG_HASH },
} as const;

test.each(Object.entries(ASKED))('an acceptor that has lost its data does nothing at "%s"', (kind, asked) => {
  const nodes = new Acceptors('ABC').restart('C', 'lost');
  expect([nodes.answers('A', 'C', { kind, ...asked }), nodes.gauges('C', 'acceptor')]).toMatchObject([[], { view: 0, executed: 0 }]);
});

test('an acceptor neither persists nor tells anything before the state that it takes over is durable', () => {
  const nodes = new Acceptors('ABC').takesOver('C', 'yz');
  const persisted = (): number => [...(nodes.left('C').roles.get('acceptor')?.records ?? [])].length;
  const untilDurable = nodes.onWire();
  expect([persisted(), executed(nodes)]).toEqual([0, 2]);
  for (const [kind, asked] of Object.entries(ASKED)) nodes.says('A', 'C', 'acceptor', { kind, ...asked });
  nodes.says('A', 'C', 'acceptor', { kind: 'facts', first: 2, before: hashOf('yz'), commands: commandsOf('x') });
  nodes.fire('C', 'watch', 'acceptor');
  expect([persisted(), nodes.onWire()]).toEqual([0, untilDurable]);
  nodes.deliverAll().executes('C', 'x');
  expect(persisted()).toBe(1);
});
