import type { FixedQuorums, ProtocolAdapter } from '@synod/core/internal/simulation';
import { STAGES } from '#stages';
import { MAX_NODES } from './scenario.js';

export { STAGES };

/** Returns the playground adapter of the named protocol. Throws if there is none. */
export const stageOf = (name: string): ProtocolAdapter => {
  const found = STAGES.find((stage) => stage.name === name);
  if (found === undefined) throw new Error(`unknown protocol ${name}`);
  return found;
};

/** The metadata that the page needs about a protocol before loading it. */
export interface Title {
  readonly name: string;
  readonly title: string;
  readonly changesMembers: boolean;
  /** The protocol's built-in quorums for each cluster size. Set only if the user cannot choose its quorum system. */
  readonly fixedQuorums?: readonly FixedQuorums[];
}

export const titleOf = ({ name, title, changesMembers = false, fixedQuorums }: ProtocolAdapter): Title => ({
  ...{ name, title, changesMembers },
  ...(fixedQuorums && { fixedQuorums: Array.from({ length: MAX_NODES + 1 }, (_, nodes) => fixedQuorums(nodes)) }),
});
