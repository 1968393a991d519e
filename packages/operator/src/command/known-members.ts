import type { Member } from '@synod/core';
import type { OperatorStatus } from '../door/status.js';
import type { Answer } from './cluster/look.js';
import type { Place } from './place.js';
import { EXIT, Problem } from './problem.js';

/** One node's view of the membership. */
export interface Known {
  readonly place: Place;
  readonly node: string;
  readonly list: readonly Member[];
  readonly leaving: readonly string[];
  readonly leads: boolean;
  readonly runs: boolean;
}

/** Returns the membership as each responding node knows it. Leaders come first, and nodes that are still starting come last. */
export const knownBy = (answers: readonly Answer[]): readonly [Known, ...Known[]] => {
  const known = answers.flatMap((answer) => ('status' in answer ? knownOf(answer.place, answer.status) : []));
  const [first, ...others] = known.sort((a, b) => Number(b.leads) - Number(a.leads) || Number(b.runs) - Number(a.runs));
  if (first === undefined)
    throw new Problem(EXIT.wrong, 'no node that answers knows its cluster yet; "synod why" says what it waits for', 'NOT_RUNNING');
  return [first, ...others];
};

const knownOf = (place: Place, { node, state, members, groups }: OperatorStatus): readonly Known[] =>
  members === undefined
    ? []
    : [{ place, node, ...members, leads: Object.values(groups).some(({ leader }) => leader === node), runs: state === 'running' }];
