/*
 * Each instance has its own numeric ballots. Ballot 1 belongs to the instance's owner, which needs no promises for it. Higher ballots are
 * assigned to the members round-robin. 0 is below every ballot.
 */

import { ownerOf } from './instance-numbering.js';

export const NO_BALLOT = 0;
export const OWNERS_BALLOT = 1;

/** Returns the lowest ballot above both `seen` and the owner's ballot that belongs to the member at index `self`. */
export const ownBallotAbove = (seen: number, self: number, members: number): number => {
  const next = Math.max(seen, OWNERS_BALLOT) + 1;
  return next + ((((self - next) % members) + members) % members);
};

/** Returns the index of the only member that uses `ballot` in `instance`. */
export const ballotOwnerOf = (instance: number, ballot: number, members: number): number =>
  ballot === OWNERS_BALLOT ? ownerOf(instance, members) : ballot % members;
