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
  const areConnected = (one: string, other: string): boolean =>
    links.get(linkKey(one, other))?.isCut !== true && links.get(linkKey(other, one))?.isCut !== true;
  // A proposer need not be an acceptor.
  const reachable = nodes
    .filter(({ state }) => state === 'up')
    .map(({ node }) => new Set(available.filter((other) => other === node || areConnected(node, other))));
  const isQuorum = (names: ReadonlySet<string>): boolean => quorum.isPhase1(names) && quorum.isPhase2(names);
  if (reachable.some(isQuorum)) return undefined;
  const reason = isQuorum(new Set(available)) ? 'too many links are cut for any node to reach a quorum' : describeAbsences(acceptorViews);
  if (reason === '') return undefined;
  return reachable.some((names) => quorum.isPhase2(names))
    ? `No quorum of promises: ${reason}. Only a proposer that already has its promises can get a value chosen.`
    : `No quorum: ${reason}. No new proposal can succeed until a quorum is restored.`;
};
