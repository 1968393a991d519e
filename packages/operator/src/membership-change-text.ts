/** The kinds of membership change, as named on the command line. */
export type MemberChange = 'add' | 'replace' | 'remove' | 'change';

/**
 * Returns the message printed when a membership change completes. Its wording also holds if the change had already been made, or if the
 * replaced node was healthy.
 */
export const changeDone = (change: MemberChange, nodes: readonly string[]): string => {
  if (nodes.length === 0) return 'done: the cluster has these quorums';
  const one = nodes.length === 1;
  const done = {
    add: one ? 'is a member' : 'are members',
    replace: one
      ? 'is a member with its current data; any remains of the lost disk can be deleted'
      : 'are members with their current data; any remains of the lost disks can be deleted',
    remove: one ? 'can be shut down, and its data deleted' : 'can be shut down, and their data deleted',
    change: one ? 'has these roles' : 'have these roles',
  };
  return `done: ${nodes.join(', ')} ${done[change]}`;
};

/** Returns a message that lists the given nodes that are not members, or undefined if all are. */
export const noMembers = (nodes: readonly string[], members: readonly string[]): string | undefined => {
  const nonMembers = nodes.filter((node) => !members.includes(node));
  if (nonMembers.length === 0) return undefined;
  return `${nonMembers.join(', ')} ${nonMembers.length === 1 ? 'is not a member' : 'are not members'}; the members are ${members.join(', ')}`;
};

/** Describes the fault tolerance of a cluster with these voters, all of equal weight. */
export const mayLose = (voters: readonly string[]): string => {
  const [first, second] = voters;
  if (second === undefined)
    return `Then ${first} is the only voter: while it is down the cluster is unavailable, and losing its disk loses all data.`;
  if (voters.length === 2) return `Then ${first} and ${second} vote, and both are needed: while either is down the cluster is unavailable.`;
  const tolerated = Math.ceil(voters.length / 2) - 1;
  return `Then ${voters.length} nodes vote, and ${tolerated} of them may be down.`;
};
