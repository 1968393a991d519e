import type { Configuration, Membership } from '../../../replication/log/membership.js';
import type { BuiltInEvent } from '../../../status/events.js';
import { isSwitched, startedFast } from './protocol-switch.js';

/** A membership change as it is reported to operators and to the node. */
type MemberChange = Omit<BuiltInEvent<'members changed'>, 'event'>;

/**
 * Describes a membership change from the viewpoint of node `self`, including which members have `left`. `self` is never listed there,
 * because it may be a new machine with the name of a removed member; about itself, a node reports only whether it has a vote.
 */
export const changeOf = (membership: Membership, previous: Membership | undefined, self: string): MemberChange => {
  const { newest, before, settled } = membership;
  const names = (configuration: Configuration | undefined): readonly string[] => configuration?.members.map(({ node }) => node) ?? [];
  const members = names(newest);
  const earlier = new Set([...names(before), ...names(previous?.newest)]);
  const left = [...earlier].filter((node) => node !== self && !members.includes(node));
  const isSettled = settled.era === newest.era;
  const leaves = !isSettled && !members.includes(self) && names(before).includes(self);
  const change: MemberChange = { version: newest.version, members, left, settled: isSettled, leaves, membership };
  if (newest.began === undefined || isSwitched(newest) === isSwitched(before ?? newest)) return change;
  return { ...change, protocol: startedFast(newest.began) === isSwitched(newest) ? 'multiPaxos' : 'fastPaxos' };
};
