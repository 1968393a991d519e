import { expect, test } from 'vitest';
import type { ProgressGossip } from '../../../packages/epaxos/src/messages.js';
import { Schedule } from '../schedule.js';

/** C has restarted, and has learned and saved a decision that B lacks. No answer to its enrolment has arrived. */
const restarted = (): Schedule => {
  const s = new Schedule('A,B,C', { snapshot: 1 }).submit('A', 'x').ask('preAccept', 'A', 'C');
  s.restart('C').deliver('commit', 'A', 'C');
  s.deliver('checkpointed', 'C', 'C');
  s.take(({ message }) => message.kind === 'commit');
  return s;
};

/** The kinds of the messages with which C answers the progress report of B. */
const answersOfC = (s: Schedule): readonly string[] => {
  const pending = s.take(() => true);
  while (!s.wire.some(({ to }) => to.node === 'C')) s.lose().fire('B', 'tell', 'acceptor');
  s.deliver('progress', 'B', 'C');
  const answers = s.take(() => true).filter(({ from }) => from.node === 'C');
  s.wire.push(...pending);
  return answers.map(({ message }) => message.kind);
};

test('an acceptor relays no decision until it is admitted, since it may be running on an old copy', () => {
  const s = restarted();
  expect(s.executed.get('C')).toEqual(['x']);
  expect(answersOfC(s)).toEqual([]);
  s.take(({ message }) => message.kind === 'progress');
  expect(answersOfC(s.deliverAll())).toEqual(['commit']);
});

test('an acceptor reports no snapshot until it is admitted', () => {
  const s = restarted();
  const reported = (): readonly number[] | undefined => {
    s.take(({ message }) => message.kind === 'progress');
    const [report] = s.fire('C', 'tell', 'acceptor').take(({ message }) => message.kind === 'progress');
    return (report?.message as ProgressGossip | undefined)?.saved;
  };
  expect(reported()).toEqual([0, 0, 0]);
  s.deliverAll();
  expect(reported()).toEqual([1, 0, 0]);
});
