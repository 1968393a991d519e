import type { Member } from '@synod/core';
import type { ClosedOperatorStatus } from '../status/status.js';
import type { AdminAddress } from '../view/admin-address.js';
import { failure } from '../view/cli-error.js';
import type { StatusResult } from '../view/status-result.js';

export interface MembershipView {
  readonly place: AdminAddress;
  readonly node: string;
  readonly list: readonly Member[];
  readonly leaving: readonly string[];
  readonly leads: boolean;
  readonly runs: boolean;
}

/** Returns the membership as each responding node knows it. Leaders come first, and nodes that are still starting come last. */
export const membershipViews = (answers: readonly StatusResult[]): readonly [MembershipView, ...MembershipView[]] => {
  const views = answers.flatMap((answer) => ('status' in answer ? membershipViewOf(answer.place, answer.status) : []));
  const [first, ...others] = views.sort((a, b) => Number(b.leads) - Number(a.leads) || Number(b.runs) - Number(a.runs));
  if (first === undefined)
    throw failure('none of the responding nodes knows its cluster yet; run "synod why" for the cause', 'NOT_RUNNING');
  return [first, ...others];
};

const membershipViewOf = (address: AdminAddress, { node, state, members, groups }: ClosedOperatorStatus): readonly MembershipView[] =>
  members === undefined
    ? []
    : [{ place: address, node, ...members, leads: Object.values(groups).some(({ leader }) => leader === node), runs: state === 'running' }];
