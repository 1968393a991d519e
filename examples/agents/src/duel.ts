import { acceptor, proposer } from 'synod/core/synod';
import { Stage } from './stage.ts';

/**
 * Dueling proposers preempt each other, so nothing is chosen until one leaves and the other is the distinguished proposer. An Accept takes
 * longer, since it carries the value, and neither proposer backs off before it retries, as a real one should.
 */
export const duel = (write: (line: string) => void): void => {
  const stage = new Stage(write, ({ kind }) => (kind === 'accept' ? 3 : 1));
  const acceptors = ['a', 'b', 'c'];
  for (const node of acceptors) stage.enter(acceptor({ node, acceptors }, stage.network$));
  const rival = { acceptors, scheduler: stage.scheduler, backoff: { min: 0, max: 0 } };
  stage.enter(proposer({ ...rival, node: 'p', value: 'tea' }, stage.network$));
  stage.at(3, () => {
    const leave = stage.enter(proposer({ ...rival, node: 'q', value: 'coffee' }, stage.network$));
    stage.at(14, leave);
  });
  stage.play();
};
