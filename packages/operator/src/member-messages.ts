/** The kinds of membership change, as named on the command line. */
export type MemberChange = 'add' | 'replace' | 'remove' | 'change';

/**
 * Returns the message printed when a membership change completes. Its wording also holds if the change had already been made, or if the
 * replaced node was healthy.
 */
export const changeDone = (change: MemberChange, nodes: readonly string[]): string => {
  const one = nodes.length === 1;
  const done = {
    add: one ? 'takes part' : 'take part',
    replace: one
      ? 'takes part with the data that it has now; what is left of a lost disk may be deleted'
      : 'take part with the data that they have now; what is left of lost disks may be deleted',
    remove: one ? 'may be turned off, and its data deleted' : 'may be turned off, and their data deleted',
    change: one ? 'has these roles' : 'have these roles',
  };
  return `done: ${nodes.join(', ')} ${done[change]}`;
};

/** Returns a message that lists the given nodes that are not members, or undefined if all are. */
export const noMembers = (nodes: readonly string[], members: readonly string[]): string | undefined => {
  const strangers = nodes.filter((node) => !members.includes(node));
  if (strangers.length === 0) return undefined;
  return `${strangers.join(', ')} ${strangers.length === 1 ? 'is no member' : 'are no members'} now; the members are ${members.join(', ')}`;
};

/** Describes the fault tolerance of a cluster with these voters, all of equal weight. */
export const mayLose = (voters: readonly string[]): string => {
  const [first, second] = voters;
  if (second === undefined) return `Then ${first} alone votes: while it is down nobody is served, and with its disk all data are lost.`;
  if (voters.length === 2) return `Then ${first} and ${second} vote, and both are needed: while one of them is down nothing is decided.`;
  const spare = Math.ceil(voters.length / 2) - 1;
  return `Then ${voters.length} nodes vote, and ${spare} of them may be down.`;
};
