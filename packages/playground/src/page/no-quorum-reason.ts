import type { NodeView } from '../history/node-view-builder.js';
import { formatList } from './format-list.js';
import { type LinkState, linkKey } from './link-state.js';
import type { ShownQuorum } from './scenario-quorums.js';

/** The reasons why a node cannot vote, with their singular and plural wording. */
const REASONS: readonly { readonly is: (view: NodeView) => boolean; readonly one: string; readonly many: string }[] = [
  { is: ({ isWiped }) => isWiped, one: 'has lost its data', many: 'have lost their data' },
  { is: ({ state }) => state === 'down', one: 'is down', many: 'are down' },
  { is: ({ state }) => state === 'paused', one: 'is suspended', many: 'are suspended' },
];

const describeAbsences = (acceptors: readonly NodeView[]): string =>
  formatList(
    REASONS.flatMap((reason) => {
      const names = acceptors.filter((view) => REASONS.find(({ is }) => is(view)) === reason).map(({ node }) => node);
      return names.length === 0 ? [] : [`${formatList(names)} ${names.length === 1 ? reason.one : reason.many}`];
    }),
  );

/** Returns a human-readable reason why no quorum is available, or undefined if one is. */
export const obstacleTo = (
  nodes: readonly NodeView[],
  acceptors: readonly string[],
  links: ReadonlyMap<string, LinkState>,
  quorum: Pick<ShownQuorum, 'isPhase1' | 'isPhase2'> | undefined,
): string | undefined => {
  if (quorum === undefined) return undefined;
  const acceptorViews = nodes.filter(({ node }) => acceptors.includes(node));
  const available = acceptorViews.filter((view) => !REASONS.some(({ is }) => is(view))).map(({ node }) => node);
  const delivers = (from: string, to: string): boolean => links.get(linkKey(from, to))?.isCut !== true;
  // A proposer need not be an acceptor.
  const reachedBy = (reaches: typeof delivers): readonly ReadonlySet<string>[] =>
    nodes.filter(({ state }) => state === 'up').map(({ node }) => new Set(available.filter((to) => to === node || reaches(node, to))));
  const connected = reachedBy((one, other) => delivers(one, other) && delivers(other, one));
  const isQuorum = (names: ReadonlySet<string>): boolean => quorum.isPhase1(names) && quorum.isPhase2(names);
  if (connected.some(isQuorum)) return undefined;
  const reason = isQuorum(new Set(available))
    ? 'too many links are cut for any node to exchange messages with a quorum'
    : describeAbsences(acceptorViews);
  if (reason === '') return undefined;
  // A fast round, whose step is negative, may need fewer votes than a classic one.
  const mayChoose = (names: ReadonlySet<string>): boolean => quorum.isPhase2(names) || quorum.isPhase2(names, -1);
  if (connected.some(mayChoose))
    return `No quorum of promises: ${reason}. Only a proposer that already has its promises can get a value chosen.`;
  return reachedBy(delivers).some(mayChoose)
    ? `No quorum: ${reason}. Links that work in one direction may still let a value be chosen.`
    : `No quorum: ${reason}. Votes that were cast before still count, but a new value cannot get enough.`;
};
