import type { NodeView } from '../history/node-view-builder.js';
import { type LinkState, linkKey } from './link-state.js';
import type { ShownQuorum } from './scenario-quorums.js';

const formatList = (names: readonly string[]): string =>
  names.length < 2 ? names.join() : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

/** The reasons why a node cannot vote, with their singular and plural wording. */
const REASONS: readonly { readonly is: (view: NodeView) => boolean; readonly one: string; readonly many: string }[] = [
  { is: ({ isWiped }) => isWiped, one: 'has lost its data', many: 'have lost their data' },
  { is: ({ state }) => state === 'down', one: 'is down', many: 'are down' },
  { is: ({ state }) => state === 'paused', one: 'is suspended', many: 'are suspended' },
];

/** Returns a human-readable reason why no quorum is available, or undefined if one is. */
export const obstacleTo = (
  nodes: readonly NodeView[],
  acceptors: readonly string[],
  links: ReadonlyMap<string, LinkState>,
  quorum: Pick<ShownQuorum, 'isPhase1' | 'isPhase2'> | undefined,
): string | undefined => {
  if (quorum === undefined) return undefined;
  const isQuorum = (names: readonly string[]): boolean => quorum.isPhase1(new Set(names)) && quorum.isPhase2(new Set(names));
  const acceptorViews = nodes.filter(({ node }) => acceptors.includes(node));
  const available = acceptorViews.filter((view) => !REASONS.some(({ is }) => is(view))).map(({ node }) => node);
  if (!isQuorum(available)) {
    let remaining = acceptorViews;
    const reasons = REASONS.flatMap(({ is, one, many }) => {
      const names = remaining.filter(is).map(({ node }) => node);
      remaining = remaining.filter((view) => !is(view));
      return names.length === 0 ? [] : [`${formatList(names)} ${names.length === 1 ? one : many}`];
    });
    return reasons.length === 0 ? undefined : `No quorum: ${formatList(reasons)}. No value can be chosen until a quorum is restored.`;
  }
  const areConnected = (one: string, other: string): boolean =>
    links.get(linkKey(one, other))?.isCut !== true && links.get(linkKey(other, one))?.isCut !== true;
  const canDecide = available.some((node) => isQuorum(available.filter((other) => other === node || areConnected(node, other))));
  return canDecide
    ? undefined
    : 'No quorum: too many links are cut for any node to reach a quorum. No value can be chosen until a quorum is restored.';
};
