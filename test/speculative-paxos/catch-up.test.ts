import { describe, expect, test } from 'vitest';
import { EMPTY_LOG_HASH } from '../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import { type Command, sizeOf } from '../../packages/speculative-paxos/src/command.js';
import { Acceptors, commandsOf, hashOf } from './acceptors.js';

const [x, y] = commandsOf('xy') as [Command, Command];

describe('an acceptor that has the state after x and y, and has forgotten these', () => {
  const forgetful = (): Acceptors => new Acceptors('ABC').takesOver('C', 'xy').deliverAll();

  test('tells what came of them, and does not execute them again', () => {
    const nodes = forgetful();
    expect(nodes.answers('A', 'C', { kind: 'deliver', command: x })).toMatchObject([{ kind: 'executed', needs: 'nobody else' }]);
    expect(nodes.gauges('C', 'acceptor').executed).toBe(2);
  });

  test('hands on the state to who lacks them', () => {
    expect(forgetful().answers('B', 'C', { kind: 'lack', view: 0, chosen: 1 })).toMatchObject([{ kind: 'part' }]);
  });

  test('asks for nothing when it is told late what its view began with', () => {
    const enter = { kind: 'enter', view: 0, order: 'network', began: 0, first: 1, before: hashOf('x'), commands: [y] };
    expect(forgetful().answers('A', 'C', enter)).toEqual([]);
  });

  test('promises no view to who lacks them', () => {
    expect(forgetful().answers('B', 'C', { kind: 'begin', view: 1, first: 1 })).toMatchObject([{ kind: 'tooFar' }]);
  });

  test('says how far its log is, and nothing of a part that it has forgotten', () => {
    const sync = (length: number) => forgetful().answers('A', 'C', { kind: 'sync', view: 0, length, chosen: 0, hash: EMPTY_LOG_HASH });
    expect([sync(1), sync(2)]).toMatchObject([[], [{ kind: 'synced', length: 2, hash: hashOf('xy') }]]);
  });
});

test('an acceptor executes a command once, however often it comes', () => {
  expect(new Acceptors('ABC').executes('C', 'xyx').gauges('C', 'acceptor').executed).toBe(2);
});

test('an acceptor enters no view whose log goes on from one that it does not have', () => {
  const enter = { kind: 'enter', view: 1, order: 'leader', began: 2, first: 1, before: hashOf('y'), commands: [x] };
  const nodes = new Acceptors('ABC').executes('C', 'x');
  expect(nodes.answers('B', 'C', enter)).toEqual([{ kind: 'lack', view: 0, chosen: 0 }]);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 0, executed: 1 });
});

test('an acceptor executes no late copy of a command whose outcome its proposer knows', () => {
  const nodes = new Acceptors('ABC').says('A', 'C', 'acceptor', { kind: 'deliver', command: { ...x, number: 2, floor: 2 } });
  nodes.says('A', 'C', 'acceptor', { kind: 'deliver', command: x });
  expect(nodes.gauges('C', 'acceptor').executed).toBe(1);
});

describe('an acceptor whose leader asks how far it is', () => {
  const sync = (view: number, length: number) =>
    new Acceptors('ABC').executes('C', 'xy').answers('B', 'C', { kind: 'sync', view, length, chosen: 0, hash: EMPTY_LOG_HASH });

  test('speaks of no more than that has', () => {
    expect([1, 2, 3].map((length) => sync(0, length))).toMatchObject([
      [{ kind: 'synced', length: 1, hash: hashOf('x') }],
      [{ length: 2, hash: hashOf('xy') }],
      [{ length: 2, hash: hashOf('xy') }],
    ]);
  });

  test('says nothing of its log in a view that it has not entered, and asks for what that began with', () => {
    expect(sync(1, 2)).toEqual([{ kind: 'lack', view: 0, chosen: 0 }]);
  });
});

test('an acceptor asks its leader for commands that it lacks, and for none that it has', () => {
  const follow = (slot: number) =>
    new Acceptors('ABC')
      .hearsOfBeginning('C', 'xy', 1)
      .answers('B', 'C', { kind: 'follow', view: 1, slot, before: hashOf('x'.repeat(slot)), command: y });
  expect([follow(1), follow(3)]).toEqual([[], [{ kind: 'lack', view: 1, chosen: 0 }]]);
});

test('commands that the network orders are passed on by nobody who executes them', () => {
  expect(new Acceptors('ABC').lose().executes('A', 'x').onWire()).toEqual([]);
});

test('an acceptor that is told twice what is chosen asks for the rest once: otherwise all of that would come twice', () => {
  const nodes = new Acceptors('ABC');
  const hears = () => nodes.answers('A', 'C', { kind: 'facts', first: 0, before: EMPTY_LOG_HASH, commands: [x, y] });
  expect([hears(), hears()]).toEqual([[{ kind: 'lack', view: 0, chosen: 2 }], []]);
});

describe('a leader tells who lacks commands', () => {
  /** B leads view 1, where all four commands are chosen but the last. */
  const helps = (view: number, windowBytes = 1000, chosen = 0) =>
    new Acceptors('ABC', [], { windowBytes })
      .hearsOfBeginning('B', 'wxyz', 1)
      .hearsThatAllIsChosen('B', 'wxy', 1)
      .answers('C', 'B', { kind: 'lack', view, chosen });

  test('what the view began with, and all since, if that is in an earlier one: under load it would never enter otherwise', () => {
    expect(helps(0)).toMatchObject([{ kind: 'enter', view: 1, commands: commandsOf('wxyz') }]);
  });

  test('nothing, if they know of more than it has', () => {
    expect(helps(0, 1000, 7)).toEqual([]);
  });

  test('what is chosen, as much as fits into a message, and at least one command', () => {
    const told = [1000, 2 * sizeOf(x), 1].map((windowBytes) => helps(1, windowBytes));
    expect(told).toMatchObject(['wxy', 'wx', 'w'].map((log) => [{ kind: 'facts', first: 0, commands: commandsOf(log) }]));
  });
});

test('a leader gets the commands that it has missed from whoever had them at its last question, since nothing else shows that they exist', () => {
  const nodes = new Acceptors('ABC').executes('B', 'xy').lose();
  const answers = (): readonly string[] => {
    nodes.lose().fire('A', 'tell', 'acceptor').deliver('sync', 'A', 'B');
    return nodes.onWire().filter((said) => said.startsWith('B'));
  };
  expect([answers(), answers()]).toEqual([['B→A.acceptor synced'], ['B→A.acceptor synced', 'B→A.acceptor enter']]);
  nodes.deliver('enter', 'B', 'A');
  expect(nodes.gauges('A', 'acceptor').executed).toBe(2);
});
