import { describe, expect, test } from 'vitest';
import { EMPTY_LOG_HASH } from '../../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import { type Command, sizeOf } from '../../../packages/speculative-paxos/src/command.js';
import { Acceptors, commandsOf, hashOf } from '../acceptors.js';

const [x, y] = commandsOf('xy') as [Command, Command];

describe('an acceptor with a snapshot after x and y, which are truncated,', () => {
  const forgetful = (): Acceptors => new Acceptors('ABC').installSnapshot('C', 'xy').deliverAll();

  test('returns their outcome for a duplicate, and does not execute them again', () => {
    const nodes = forgetful();
    expect(nodes.answers('A', 'C', { kind: 'deliver', command: x })).toMatchObject([{ kind: 'executed', needs: 'nobody else' }]);
    expect(nodes.gauges('C', 'acceptor').executed).toBe(2);
  });

  test('sends the snapshot to a node that lacks them', () => {
    expect(forgetful().answers('B', 'C', { kind: 'lack', view: 0, chosen: 1 })).toMatchObject([{ kind: 'part' }]);
  });

  test('requests nothing when the start of its view arrives late', () => {
    const enter = { kind: 'enter', view: 0, order: 'network', began: 0, first: 1, before: hashOf('x'), commands: [y] };
    expect(forgetful().answers('A', 'C', enter)).toEqual([]);
  });

  test('promises no view to a candidate that lacks them', () => {
    expect(forgetful().answers('B', 'C', { kind: 'begin', view: 1, first: 1 })).toMatchObject([{ kind: 'tooFar' }]);
  });

  test('reports its progress only for positions that it has not truncated', () => {
    const sync = (length: number) => forgetful().answers('A', 'C', { kind: 'sync', view: 0, length, chosen: 0, hash: EMPTY_LOG_HASH });
    expect([sync(1), sync(2)]).toMatchObject([[], [{ kind: 'synced', length: 2, hash: hashOf('xy') }]]);
  });
});

test('an acceptor executes a duplicate command once', () => {
  expect(new Acceptors('ABC').execute('C', 'xyx').gauges('C', 'acceptor').executed).toBe(2);
});

test('an acceptor does not enter a view whose log extends a prefix that it lacks', () => {
  const enter = { kind: 'enter', view: 1, order: 'leader', began: 2, first: 1, before: hashOf('y'), commands: [x] };
  const nodes = new Acceptors('ABC').execute('C', 'x');
  expect(nodes.answers('B', 'C', enter)).toEqual([{ kind: 'lack', view: 0, chosen: 0 }]);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 0, executed: 1 });
});

test('an acceptor ignores a late copy of a command that its proposer has acknowledged', () => {
  const nodes = new Acceptors('ABC').sendBetween('A', 'C', 'acceptor', { kind: 'deliver', command: { ...x, number: 2, floor: 2 } });
  nodes.sendBetween('A', 'C', 'acceptor', { kind: 'deliver', command: x });
  expect(nodes.gauges('C', 'acceptor').executed).toBe(1);
});

describe('in reply to a sync from its leader, an acceptor', () => {
  const sync = (view: number, length: number) =>
    new Acceptors('ABC').execute('C', 'xy').answers('B', 'C', { kind: 'sync', view, length, chosen: 0, hash: EMPTY_LOG_HASH });

  test("reports at most the length of the leader's log", () => {
    expect([1, 2, 3].map((length) => sync(0, length))).toMatchObject([
      [{ kind: 'synced', length: 1, hash: hashOf('x') }],
      [{ length: 2, hash: hashOf('xy') }],
      [{ length: 2, hash: hashOf('xy') }],
    ]);
  });

  test('requests the initial log of a view that it has not entered, instead of reporting its own', () => {
    expect(sync(1, 2)).toEqual([{ kind: 'lack', view: 0, chosen: 0 }]);
  });
});

test('an acceptor asks its leader only for commands that it lacks', () => {
  const follow = (slot: number) =>
    new Acceptors('ABC')
      .receiveViewStart('C', 'xy', 1)
      .answers('B', 'C', { kind: 'follow', view: 1, slot, before: hashOf('x'.repeat(slot)), command: y });
  expect([follow(1), follow(3)]).toEqual([[], [{ kind: 'lack', view: 1, chosen: 0 }]]);
});

test('an acceptor does not relay commands in a network-ordered view', () => {
  expect(new Acceptors('ABC').lose().execute('A', 'x').onWire()).toEqual([]);
});

test('an acceptor that receives the same chosen commands twice requests the rest only once', () => {
  const nodes = new Acceptors('ABC');
  const exchange = () => nodes.answers('A', 'C', { kind: 'facts', first: 0, before: EMPTY_LOG_HASH, commands: [x, y] });
  expect([exchange(), exchange()]).toEqual([[{ kind: 'lack', view: 0, chosen: 2 }], []]);
});

describe('a leader sends a lagging node', () => {
  /** B leads view 1, in which the first three of four commands are chosen. */
  const helps = (view: number, windowBytes = 1000, chosen = 0) =>
    new Acceptors('ABC', [], { windowBytes })
      .receiveViewStart('B', 'wxyz', 1)
      .receiveChosen('B', 'wxy', 1)
      .answers('C', 'B', { kind: 'lack', view, chosen });

  test('the whole log of the view if the node is in an earlier view, so that it can enter under load', () => {
    expect(helps(0)).toMatchObject([{ kind: 'enter', view: 1, commands: commandsOf('wxyz') }]);
  });

  test('nothing if the node knows more chosen commands than the leader has', () => {
    expect(helps(0, 1000, 7)).toEqual([]);
  });

  test('as many chosen commands as fit into a message, and at least one', () => {
    const sent = [1000, 2 * sizeOf(x), 1].map((windowBytes) => helps(1, windowBytes));
    expect(sent).toMatchObject(['wxy', 'wx', 'w'].map((log) => [{ kind: 'facts', first: 0, commands: commandsOf(log) }]));
  });
});

test('a leader fetches the commands that it has missed from a node that had them at the previous sync', () => {
  const nodes = new Acceptors('ABC').execute('B', 'xy').lose();
  const answers = (): readonly string[] => {
    nodes.lose().fire('A', 'tell', 'acceptor').deliver('sync', 'A', 'B');
    return nodes.onWire().filter((envelope) => envelope.startsWith('B'));
  };
  expect([answers(), answers()]).toEqual([['B→A.acceptor synced'], ['B→A.acceptor synced', 'B→A.acceptor enter']]);
  nodes.deliver('enter', 'B', 'A');
  expect(nodes.gauges('A', 'acceptor').executed).toBe(2);
});
