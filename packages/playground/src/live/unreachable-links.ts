import { isUp } from '@synod/operator/internal/browser';
import { type LinkState, linkKey } from '../page/link-state.js';
import type { LiveView } from './live-view-builder.js';

const SILENT: LinkState = { isCut: true, isSilent: true, slower: 0, losses: 0 };
const UNKNOWN: LinkState = { isCut: false, isUnknown: true, slower: 0, losses: 0 };

/** Returns the directed links that their source has not reported as connected, keyed by `linkKey`. */
export const linksIn = ({ view: { nodes } }: LiveView): ReadonlyMap<string, LinkState> => {
  const links = new Map<string, LinkState>();
  for (const from of nodes)
    for (const to of nodes) {
      if (from === to) continue;
      const missed = to.missedBy.find(({ node }) => node === from.name);
      const key = linkKey(from.name, to.name);
      if (missed !== undefined) links.set(key, missed.why === undefined ? SILENT : { ...SILENT, why: missed.why });
      else if (!to.heardBy.includes(from.name)) links.set(key, to.status !== undefined && !isUp(from) ? SILENT : UNKNOWN);
    }
  return links;
};

/** Returns all directed links between the nodes as unknown, keyed by `linkKey`. */
export const unknownLinks = (nodes: readonly { readonly node: string }[]): ReadonlyMap<string, LinkState> =>
  new Map(nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [linkKey(from.node, to.node), UNKNOWN])));
