import { counts } from './by-size.js';
import { sets } from './explicit-sets.js';
import { grid } from './grid.js';
import { majority } from './majority.js';
import type { Rules } from './rule-serialization.js';
import { weighted } from './weighted.js';

/** The quorum rules that a Multi-Paxos log can refer to by name. The meaning of a released name must never change. */
export const RULES: Rules = { majority: () => majority, counts, weighted, grid, sets };
