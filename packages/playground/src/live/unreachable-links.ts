import { isUp } from '@synod/operator/internal/browser';
import { type LinkState, linkKey } from '../page/link-state.js';
import type { LiveView } from './live-view-builder.js';

const SILENT: LinkState = { isCut: true, isSilent: true, slower: 0, losses: 0 };

/** Returns the directed links over which one node does not reach another, keyed by `linkKey`. */
export const linksIn = ({ view: { nodes } }: LiveView): ReadonlyMap<string, LinkState> => {
  const links = new Map<string, LinkState>();
  for (const from of nodes)
    for (const to of nodes) {
      if (from === to) continue;
      const missed = from.missedBy.find(({ node }) => node === to.name);
      const state = missed?.why === undefined ? SILENT : { ...SILENT, why: missed.why };
      if (missed !== undefined || !isUp(from) || !isUp(to)) links.set(linkKey(from.name, to.name), state);
    }
  return links;
};
