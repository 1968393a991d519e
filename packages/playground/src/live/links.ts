import { isUp } from '../../../operator/src/command/cluster/cluster-view.js';
import { type LinkState, way } from '../page/links.js';
import type { Seen } from './cluster.js';

const SILENT: LinkState = { isCut: true, isSilent: true, slower: 0, losses: 0 };

/** Returns the directed links over which one node does not reach another, keyed by `way`. */
export const linksIn = ({ view: { nodes } }: Seen): ReadonlyMap<string, LinkState> => {
  const links = new Map<string, LinkState>();
  for (const from of nodes)
    for (const to of nodes) {
      if (from === to) continue;
      const missed = from.missedBy.find(({ node }) => node === to.name);
      const state = missed?.why === undefined ? SILENT : { ...SILENT, why: missed.why };
      if (missed !== undefined || !isUp(from) || !isUp(to)) links.set(way(from.name, to.name), state);
    }
  return links;
};
