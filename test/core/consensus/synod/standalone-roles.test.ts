import type { Envelope } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { acceptor, decisions, proposer, learner as watcher } from '@synod/core/synod';
import { delayWhen, filter, type Observable, Subject, timer, VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';

const acceptors = ['a', 'b', 'c'];

/** Runs the roles for a virtual minute, on a network that loses some messages. Returns the learned values. */
const run = (
  agents: (scheduler: VirtualTimeScheduler, network$: Observable<Envelope>) => readonly Observable<Envelope>[],
  isLost: (envelope: Envelope) => boolean = () => false,
): readonly unknown[] => {
  const scheduler = new VirtualTimeScheduler(undefined, 60_000);
  const sent$ = new Subject<Envelope>();
  const network$ = sent$.pipe(
    filter((envelope) => !isLost(envelope)),
    delayWhen(() => timer(1, scheduler)),
  );
  const learned: unknown[] = [];
  decisions(sent$).subscribe(({ value }) => learned.push(value));
  for (const agent$ of agents(scheduler, network$)) agent$.subscribe((envelope) => sent$.next(envelope));
  scheduler.flush();
  return learned;
};

const agentsFor = (values: readonly unknown[]) => (scheduler: VirtualTimeScheduler, network$: Observable<Envelope>) => [
  ...acceptors.map((node) => acceptor({ node, acceptors, scheduler }, network$)),
  ...values.map((value, i) => proposer({ node: `p${i}`, acceptors, value, scheduler, random: new SeededRandom(i) }, network$)),
  ...['a', 'l'].map((node) => watcher({ node, acceptors, scheduler, random: new SeededRandom(9) }, network$)),
];

test('all learners learn the same proposed value', () => {
  const learned = run(agentsFor([{ tea: 1 }, 'coffee']));
  expect(learned).toHaveLength(2);
  expect(learned[1]).toEqual(learned[0]);
  expect([{ tea: 1 }, 'coffee']).toContainEqual(learned[0]);
});

test('learners learn the value although a third of the messages are lost', () => {
  const random = new SeededRandom(1);
  expect(run(agentsFor(['tea']), () => random.chance(333))).toEqual(['tea', 'tea']);
});

test('nothing is chosen without a majority', () => {
  expect(run(agentsFor(['tea']), ({ to }) => to.node === 'a' || to.node === 'b')).toEqual([]);
});
