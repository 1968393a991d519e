import { counts } from './counts.js';
import { grid } from './grid.js';
import { majority } from './majority.js';
import type { Rules } from './named.js';
import { sets } from './sets.js';
import { weighted } from './weighted.js';

/** The quorum rules that a Multi-Paxos log can refer to by name. The meaning of a released name must never change. */
export const RULES: Rules = { majority: () => majority, counts, weighted, grid, sets };
