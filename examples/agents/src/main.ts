import { decision } from './decision.ts';
import { duel } from './duel.ts';
import { lateLearner } from './late-learner.ts';

const PLAYS = {
  'a decision': decision,
  'a duel, and how a distinguished proposer ends it': duel,
  'a learner that comes late': lateLearner,
};

for (const [title, play] of Object.entries(PLAYS)) {
  console.log(`\n${title}\n`);
  play(console.log);
}
