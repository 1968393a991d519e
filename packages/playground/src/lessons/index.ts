import { decision } from './decision.js';
import { duel } from './duel.js';
import { noLeader } from './egalitarian-paxos.js';
import { fast } from './fast-paxos.js';
import { readOn } from './flexible-quorums.js';
import { highest } from './highest-ballot.js';
import { leaderDies } from './leader-dies.js';
import type { Lesson } from './lesson.js';
import { gap } from './log-gap.js';
import { oneHearsAll } from './partial-partition.js';
import { promise } from './promise.js';
import { members } from './replace-member.js';
import { roles } from './roles.js';
import { speculative } from './speculative.js';
import { wipedDisk } from './wiped-disk.js';

export { type Caption, type Lesson, momentsOf } from './lesson.js';

/** All lessons, in teaching order. */
export const LESSONS: readonly Lesson[] = [
  decision,
  promise,
  highest,
  duel,
  roles,
  wipedDisk,
  leaderDies,
  gap,
  oneHearsAll,
  members,
  fast,
  noLeader,
  speculative,
  readOn,
];
