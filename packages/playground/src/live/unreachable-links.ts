import { isUp } from '@synod/operator/internal/browser';
import { type LinkState, linkKey } from '../page/link-state.js';
import type { LiveView } from './live-view-builder.js';

const SILENT: LinkState = { isCut: true, isSilent: true, slower: 0, losses: 0 };
const UNKNOWN: LinkState = { isCut: false, isUnknown: true, slower: 0, losses: 0 };

/** Returns the directed links that no node has reported as connected, keyed by `linkKey`. */
export const linksIn = ({ view: { nodes } }: LiveView): ReadonlyMap<string, LinkState> => {
  const links = new Map<string, LinkState>();
  for (const from of nodes)
    for (const to of nodes) {
      if (from === to) continue;
      const missed = from.missedBy.find(({ node }) => node === to.name);
      const key = linkKey(from.name, to.name);
      if (missed !== undefined) links.set(key, missed.why === undefined ? SILENT : { ...SILENT, why: missed.why });
      else if (!from.heardBy.includes(to.name)) links.set(key, from.status !== undefined && !isUp(to) ? SILENT : UNKNOWN);
    }
  return links;
};
