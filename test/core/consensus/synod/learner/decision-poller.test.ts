import { colocated } from '@synod/core';
import { type ActorContext, Effects } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { DecisionPoller } from '@synod/core/synod';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../../../packages/core/src/actor/address.js';
import { placementOf } from '../../../../../packages/core/src/consensus/synod/placement.js';

const NODES = ['a', 'b', 'c'];

test('a learner backs off while replies contain no new vote, and polls quickly again after a new one', () => {
  const book = new AddressBook(NODES);
  const address = (role: string, node = 'a') => book.of(node, 'decree', role);
  const pauses: number[] = [];
  const effects = new Effects((effect) => {
    if (effect.effect === 'startTimer') pauses.push(effect.delay);
  });
  const context = { address, random: new SeededRandom(1), tracing: false } as unknown as ActorContext;
  const inquiry = new DecisionPoller(context, effects, placementOf(colocated(NODES), 'all'), 300, () => {});
  const answers = (node: string, round: number): void =>
    inquiry.accepted({ kind: 'accepted', ballot: { round, node: 'a' }, value: Uint8Array.of(round) }, address('acceptor', node));
  inquiry.start();
  for (let asked = 0; asked < 10; asked++) {
    answers('b', 1);
    inquiry.queryAcceptors();
  }
  expect(pauses.at(-1)).toBeGreaterThanOrEqual(5000);
  answers('c', 2);
  expect(pauses.at(-1)).toBeLessThanOrEqual(300);
});
