import { acceptor, decisions, learner, proposer } from 'synod/core/synod';
import { Stage } from './stage.ts';

/** A learner that starts late asks the acceptors: a value that a majority has voted for stays chosen. */
export const lateLearner = (write: (line: string) => void): void => {
  const stage = new Stage(write);
  const acceptors = ['a', 'b', 'c'];
  const { scheduler, network$ } = stage;
  for (const node of acceptors) stage.enter(acceptor({ node, acceptors }, network$));
  stage.enter(proposer({ node: 'p', acceptors, value: 'tea', scheduler }, network$));
  decisions(network$).subscribe(({ node, value }) => stage.say(`${node} has learned "${value}"`));
  stage.at(1000, () => stage.enter(learner({ node: 'l', acceptors, scheduler }, network$)));
  stage.play();
};
