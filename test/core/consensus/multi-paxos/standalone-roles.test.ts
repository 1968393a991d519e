import { colocated, topology } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { acceptor, leader, learner, proposer } from '@synod/core/multi-paxos';
import { SeededRandom } from '@synod/core/simulation';
import { delayWhen, filter, NEVER, type Observable, Subject, timer, VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';

const cluster = topology({
  r: ['learner'],
  s: ['learner'],
  l: ['leader'],
  m: ['leader'],
  a: ['acceptor'],
  b: ['acceptor'],
  c: ['acceptor'],
});
const settings = { heartbeat: 100, election: { min: 500, max: 2000 } };

/** Runs the standalone roles for this many seconds, and returns the commands that each learner has executed. */
const played = (seconds: number, isLost: (envelope: Envelope) => boolean = () => false): Readonly<Record<string, readonly unknown[]>> => {
  const scheduler = new VirtualTimeScheduler(undefined, seconds * 1000);
  const sent$ = new Subject<Envelope>();
  const network$ = sent$.pipe(
    filter((envelope) => !isLost(envelope)),
    delayWhen(() => timer(1, scheduler)),
  );
  const executed: Record<string, unknown[]> = { r: [], s: [] };
  let seed = 0;
  const who = (node: string) => ({ node, cluster, settings, scheduler, random: new SeededRandom(++seed) });
  const enter = (agent$: Observable<Envelope>): unknown => agent$.subscribe((envelope) => sent$.next(envelope));
  for (const [node, commands] of Object.entries(executed)) {
    const machine = { apply: (command: unknown) => commands.push(command), query: () => 0, snapshot: () => [], restore: () => {} };
    enter(learner({ ...who(node), machine }, network$));
  }
  for (const node of ['l', 'm']) enter(leader(who(node), network$));
  for (const node of ['a', 'b', 'c']) enter(acceptor(who(node), network$));
  enter(proposer({ ...who('p'), commands: ['tea', 'coffee'] }, network$));
  enter(proposer({ ...who('q'), commands: ['milk'] }, network$));
  scheduler.flush();
  return executed;
};

test('all learners execute the same commands, in one order', () => {
  const { r, s } = played(3);
  expect(r?.toSorted()).toEqual(['coffee', 'milk', 'tea']);
  expect(s).toEqual(r);
});

test('all learners execute the same commands although one message in five is lost', () => {
  const random = new SeededRandom(1);
  const { r, s } = played(10, () => random.chance(200));
  expect(r?.toSorted()).toEqual(['coffee', 'milk', 'tea']);
  expect(s).toEqual(r);
});

test('nothing is executed without a majority', () => {
  expect(played(3, ({ to }) => to.node === 'a' || to.node === 'b')).toEqual({ r: [], s: [] });
});

test('an agent of a node that has other roles too is refused', () => {
  expect(() => leader({ node: 'a', cluster: colocated(['a', 'b', 'c']) }, NEVER)).toThrow(
    expect.objectContaining({ code: 'BAD_ROLE', message: expect.stringContaining('leader') }),
  );
});
