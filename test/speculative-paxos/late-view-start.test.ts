import type { TraceEvent } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { EMPTY_LOG_HASH } from '../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import { Acceptors, commandsOf } from './acceptors.js';

test('an acceptor that hears late what a view began with keeps all that it knows to be chosen since', () => {
  const events: TraceEvent['event'][] = [];
  const nodes = new Acceptors('ABC', events).executes('C', 'xy').hearsThatAllIsChosen('C', 'xy', 1);
  nodes.hearsOfBeginning('C', 'x', 1);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 0, chosen: 2, executed: 2 });
  nodes.hearsOfBeginning('C', 'xy', 1);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 1, chosen: 2, executed: 2 });
  expect(events).not.toContain('take back');
});

test.each(['yx', 'yxz'])('an acceptor that knows xy to be chosen does not enter a view that lost, which began with %s', (log) => {
  const nodes = new Acceptors('ABC').executes('C', 'xy').hearsThatAllIsChosen('C', 'xy', 2);
  nodes.hearsOfBeginning('C', log, 1);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 0, chosen: 2, takenBack: 0 });
});

test('a candidate that hears that more is chosen does not begin its view with late reports: it may have lost', () => {
  const nodes = new Acceptors('ABC').executes('C', 'xy').hearsOfBeginning('B', 'yx', 1);
  nodes.fire('C', 'watch', 'acceptor').deliver('begin', 'C', 'B');
  const late = nodes.take(({ message }) => message.kind === 'reported');
  nodes.hearsThatAllIsChosen('C', 'xy', 4);
  for (const said of late) nodes.hand(said);
  nodes.now += 100;
  nodes.fire('C', 'tell', 'acceptor');
  expect([late.length, nodes.gauges('C', 'acceptor')]).toMatchObject([1, { view: 0, chosen: 2, takenBack: 0 }]);
});

test('an acceptor does not take for chosen what it has executed, if that is another log', () => {
  const nodes = new Acceptors('ABC').executes('C', 'yx').hearsThatAllIsChosen('C', 'xy', 0);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ chosen: 0 });
});

test.each(['begin', 'enter', 'sync'])('an acceptor answers "%s" of a view below its promise with that, and changes nothing', (kind) => {
  const nodes = new Acceptors('ABC').executes('C', 'x').fire('B', 'watch', 'acceptor');
  const [said] = nodes.take(({ to, message }) => to.node === 'C' && message.kind === 'begin');
  nodes.say('C', 'acceptor', { kind: 'begin', view: 2, first: 0 }).lose();
  const beginning = { order: 'leader', began: 1, first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('y') };
  const message = { kind, view: 1, ...beginning, length: 1, chosen: 0, hash: EMPTY_LOG_HASH };
  nodes.hand({ ...(said as NonNullable<typeof said>), message });
  expect(nodes.wire.map(({ message }) => message)).toEqual([{ kind: 'outdated', promised: 2 }]);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 0, executed: 1, takenBack: 0 });
});

test('a leader that is told of another log that is chosen counts no acceptors for it that had the one before', () => {
  const nodes = new Acceptors('ABCDE').executes('A', 'xyw').executes('B', 'xyw').executes('D', 'yxz').executes('E', 'yxz');
  nodes.fire('A', 'tell', 'acceptor').deliver('sync', 'A', 'B,D,E');
  nodes.deliver('synced', 'B', 'A');
  const late = nodes.take(({ message }) => message.kind === 'synced');
  // B, C and D went on without the others, with y, x, w and z.
  nodes.say('A', 'acceptor', { kind: 'facts', first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('yx') }).executes('A', 'z');
  for (const said of late) nodes.hand(said);
  expect([late.length, nodes.gauges('A', 'acceptor')]).toMatchObject([2, { chosen: 2, executed: 3 }]);
});
