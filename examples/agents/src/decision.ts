import { acceptor, proposer } from 'synod/core/synod';
import { Stage } from './stage.ts';

/** Runs both phases of Paxos until a value is chosen. */
export const decision = (write: (line: string) => void): void => {
  const stage = new Stage(write);
  const acceptors = ['a', 'b', 'c'];
  for (const node of acceptors) stage.enter(acceptor({ node, acceptors }, stage.network$));
  stage.enter(proposer({ node: 'p', acceptors, value: 'tea', scheduler: stage.scheduler }, stage.network$));
  stage.play();
};
