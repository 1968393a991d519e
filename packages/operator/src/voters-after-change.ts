import type { Member } from '@synod/core';
import type { MemberChange } from './membership-change-text.js';

const votes = (roles: readonly string[]): boolean => roles.includes('acceptor') || roles.includes('*');

/** Returns the voters before and after a membership change. `roles` are the new roles of `nodes`, if given. */
export const votersOf = (
  members: readonly Pick<Member, 'node' | 'roles'>[],
  change: MemberChange,
  nodes: readonly string[],
  roles: readonly string[] | undefined,
): { readonly before: readonly string[]; readonly after: readonly string[] } => {
  const before = members.filter((member) => votes(member.roles)).map(({ node }) => node);
  if (change === 'replace') return { before, after: before };
  const others = before.filter((node) => !nodes.includes(node));
  if (change === 'remove') return { before, after: others };
  const rolesOf = (node: string): readonly string[] => roles ?? members.find((member) => member.node === node)?.roles ?? ['*'];
  return { before, after: [...others, ...nodes.filter((node) => votes(rolesOf(node)))].sort() };
};
