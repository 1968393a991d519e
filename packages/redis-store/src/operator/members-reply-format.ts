import type { Member } from '@synod/core';

// The lines of a `SYNOD MEMBERS` reply. The `members` command of every release parses them, so their format must not change.

export const leavingLine = (node: string): string => `${node} leaves, and must stay on until that is done`;

export const memberLine = ({ node, at, answers, roles }: Member): string =>
  [
    node,
    ...(at === undefined ? [] : [`at ${at.replace(/ no door$/, '').replace(' door ', ', for clients at ')}`]),
    ...(roles.length < 4 ? [`as ${roles.join(', ')}`] : []),
    ...(answers ? [] : ['(does not answer)']),
  ].join(' ');

/**
 * Parses a `SYNOD MEMBERS` reply into the members that are not leaving, with their roles. A member that has all roles gets the role `*`.
 */
export const parseMemberLines = (lines: readonly string[]): readonly { readonly node: string; readonly roles: readonly string[] }[] =>
  lines
    .filter((line) => !line.includes(' leaves, '))
    .map((line) => ({ node: line.split(' ')[0] as string, roles: (/ as ([a-z, ]+)/.exec(line)?.[1] ?? '*').trim().split(', ') }));
