import type { TraceEvent } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { EMPTY_LOG_HASH } from '../../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import { Acceptors, commandsOf } from '../acceptors.js';

test('an acceptor that receives the start of a view late keeps the commands that it knows to be chosen', () => {
  const events: TraceEvent['event'][] = [];
  const nodes = new Acceptors('ABC', events).execute('C', 'xy').receiveChosen('C', 'xy', 1);
  nodes.receiveViewStart('C', 'x', 1);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 0, chosen: 2, executed: 2 });
  nodes.receiveViewStart('C', 'xy', 1);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 1, chosen: 2, executed: 2 });
  expect(events).not.toContain('take back');
});

test.each(['yx', 'yxz'])('an acceptor does not enter an obsolete view whose log %s contradicts the chosen commands xy', (log) => {
  const nodes = new Acceptors('ABC').execute('C', 'xy').receiveChosen('C', 'xy', 2);
  nodes.receiveViewStart('C', log, 1);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 0, chosen: 2, takenBack: 0 });
});

test('a candidate that learns of more chosen commands does not start its view with late reports', () => {
  const nodes = new Acceptors('ABC').execute('C', 'xy').receiveViewStart('B', 'yx', 1);
  nodes.fire('C', 'watch', 'acceptor').deliver('begin', 'C', 'B');
  const late = nodes.take(({ message }) => message.kind === 'reported');
  nodes.receiveChosen('C', 'xy', 4);
  for (const envelope of late) nodes.deliverEnvelope(envelope);
  nodes.now += 100;
  nodes.fire('C', 'tell', 'acceptor');
  expect([late.length, nodes.gauges('C', 'acceptor')]).toMatchObject([1, { view: 0, chosen: 2, takenBack: 0 }]);
});

test('an acceptor does not mark its log as chosen if the chosen log has another hash', () => {
  const nodes = new Acceptors('ABC').execute('C', 'yx').receiveChosen('C', 'xy', 0);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ chosen: 0 });
});

test.each(['begin', 'enter', 'sync'])('an acceptor rejects "%s" for a view below its promise, and changes nothing', (kind) => {
  const nodes = new Acceptors('ABC').execute('C', 'x').fire('B', 'watch', 'acceptor');
  const [envelope] = nodes.take(({ to, message }) => to.node === 'C' && message.kind === 'begin');
  nodes.sendFromClient('C', 'acceptor', { kind: 'begin', view: 2, first: 0 }).lose();
  const beginning = { order: 'leader', began: 1, first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('y') };
  const message = { kind, view: 1, ...beginning, length: 1, chosen: 0, hash: EMPTY_LOG_HASH };
  nodes.deliverEnvelope({ ...(envelope as NonNullable<typeof envelope>), message });
  expect(nodes.wire.map(({ message }) => message)).toEqual([{ kind: 'outdated', promised: 2 }]);
  expect(nodes.gauges('C', 'acceptor')).toMatchObject({ view: 0, executed: 1, takenBack: 0 });
});

test('a leader that adopts another chosen log discards the replies that matched its previous log', () => {
  const nodes = new Acceptors('ABCDE').execute('A', 'xyw').execute('B', 'xyw').execute('D', 'yxz').execute('E', 'yxz');
  nodes.fire('A', 'tell', 'acceptor').deliver('sync', 'A', 'B,D,E');
  nodes.deliver('synced', 'B', 'A');
  const late = nodes.take(({ message }) => message.kind === 'synced');
  // B, C and D have continued without the others, with y, x, w and z.
  nodes.sendFromClient('A', 'acceptor', { kind: 'facts', first: 0, before: EMPTY_LOG_HASH, commands: commandsOf('yx') }).execute('A', 'z');
  for (const envelope of late) nodes.deliverEnvelope(envelope);
  expect([late.length, nodes.gauges('A', 'acceptor')]).toMatchObject([2, { chosen: 2, executed: 3 }]);
});
