import type { Quorums } from '../quorum.js';
import { namedRule } from './rule-serialization.js';
import { onlyMembers, refuse } from './validation-helpers.js';

/**
 * Grid quorums. The acceptors are arranged in rows of equal length; a full column is a phase-1 quorum, a full row is a phase-2 quorum, and
 * every row crosses every column. Commands therefore wait for one row, and an election for one acceptor of each row. (Cheung, Ammar &
 * Ahamad, The Grid Protocol, 1992; Howard, Malkhi & Spiegelman, Flexible Paxos §3)
 */
export const grid = (rows: readonly (readonly string[])[]): Quorums =>
  namedRule('grid', rows, (members) => {
    const [width = 0] = rows.map((row) => row.length);
    if (width === 0) refuse('grid: there are no rows, or a row is empty. Pass rows of acceptors');
    for (const [i, row] of rows.entries())
      if (row.length !== width)
        refuse(`grid: row ${i} holds ${row.length} acceptors, and row 0 ${width}; all rows must have the same length`);
    const all = rows.flat();
    onlyMembers('grid:', all, members);
    for (const member of members) {
      const times = all.filter((node) => node === member).length;
      if (times !== 1) refuse(`grid: ${member} appears ${times} times; every acceptor must appear exactly once`);
    }
    const columns = Array.from({ length: width }, (_, i) => rows.map((row) => row[i] as string));
    return {
      members,
      isPhase1: (nodes) => columns.some((column) => column.every((node) => nodes.has(node))),
      isPhase2: (nodes) => rows.some((row) => row.every((node) => nodes.has(node))),
      fingerprint: `grid(${rows.map((row) => row.join(',')).join(';')})`,
    };
  });
