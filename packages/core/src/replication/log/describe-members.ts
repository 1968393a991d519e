import { type Entry, EntryType } from './entry.js';
import { decodeMembership, isStartedMembership, type Member } from './membership.js';

/** Summarizes a membership entry in a few words, such as `d joins` or `b replaced`. */
export const describeMembers = ({ type, payload }: Pick<Entry, 'type' | 'payload'>): string => {
  if (type === EntryType.Settled) return 'members are settled';
  const membership = decodeMembership(payload);
  const { newest, before } = membership;
  if (isStartedMembership(membership)) return `starts on ${newest.members.map(({ node }) => node).join(', ')}`;
  const start = newest.started?.find(({ version }) => version === newest.version - 1);
  if (start !== undefined) return `starts ${start.groups.join(', ')}`;
  // `before` is the configuration from before the acceptors last changed. Unless it directly precedes `newest`, this membership change
  // affected only non-voting roles.
  if (before?.version !== newest.version - 1) return 'other roles';
  const generationOf = (members: readonly Member[], node: string): string | undefined =>
    members.find((member) => member.node === node)?.data;
  const changes = [
    ...newest.members.flatMap(({ node, data }) => {
      const former = generationOf(before.members, node);
      return former === undefined ? `${node} joins` : former === data ? [] : `${node} replaced`;
    }),
    ...before.members.flatMap(({ node }) => (generationOf(newest.members, node) === undefined ? `${node} leaves` : [])),
  ];
  return changes.join(', ') || 'other votes';
};
