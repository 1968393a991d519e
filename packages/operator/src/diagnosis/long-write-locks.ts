import type { WriteTurnStatus } from '@synod/core';
import { formatList, groupsText, msText } from '../text/format.js';
import type { GroupView } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';

/** Time in ms from which `synod why` reports a transaction that holds a database's write turn, its cluster-wide write lock. */
const LONG_TURN_MS = 1000;

/**
 * Returns the state of a database's write turn (its cluster-wide write lock), as reported by the replica that has executed the most log
 * entries. Returns undefined if no node holds the lock.
 */
export const writeTurnOf = ({ reports }: GroupView): WriteTurnStatus | undefined => {
  const [newest] = [...reports.values()].sort((a, b) => (b.applied ?? -1) - (a.applied ?? -1));
  return newest?.writeTurn;
};

/** Reports open transactions that block the other writers of a database. */
export const longWriteTurns: Check = ({ groups }) =>
  groups.flatMap((group): Finding | [] => {
    const turn = writeTurnOf(group);
    if (turn === undefined || turn.heldMs < LONG_TURN_MS) return [];
    const { holder, heldMs, waiting } = turn;
    const blocked = waiting.length === 0 ? 'No other node is waiting.' : `Writes are waiting at ${formatList(waiting)}.`;
    return {
      code: 'LONG_WRITE_TURN',
      weight: waiting.length === 0 ? 'note' : 'slow',
      text: `Node ${holder} has held the write turn of ${groupsText([group.name])} for ${msText(heldMs)}: an open transaction blocks all other writers. ${blocked}`,
      advice: `The transaction is rolled back at its timeout. If this recurs, move slow work out of the transactions at ${holder}.`,
      short: 'holds the write turn',
      nodes: [holder],
      groups: [group.name],
    };
  });
