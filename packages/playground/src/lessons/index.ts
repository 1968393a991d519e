import { decision } from './decision.js';
import { duel } from './duel.js';
import { fast } from './fast.js';
import { gap } from './gap.js';
import { highest } from './highest.js';
import { leaderDies } from './leader-dies.js';
import type { Lesson } from './lesson.js';
import { members } from './members.js';
import { noLeader } from './no-leader.js';
import { oneHearsAll } from './one-hears-all.js';
import { promise } from './promise.js';
import { readOn } from './read-on.js';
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
