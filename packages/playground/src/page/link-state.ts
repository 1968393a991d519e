import type { Act, Scenario } from '../history/scenario.js';

/** The faults of one direction of a link. */
export interface LinkState {
  readonly isCut: boolean;
  /** The latency in ms that a fault adds to this direction of the link. */
  readonly slower: number;
  /** Messages lost per 1000. */
  readonly losses: number;
  /** True if the link loses, delays, duplicates or reorders more than usual, by an unknown amount. */
  readonly isWorse?: boolean;
  /** True if, in a real cluster shown on the live dashboard, the receiving node gets nothing from the sender, for any reason. */
  readonly isSilent?: boolean;
  /** True if, on the live dashboard, the receiving node has not reported the state of its connections. */
  readonly isUnknown?: boolean;
  /** The reason why the node receives nothing over this link, if known. */
  readonly why?: string;
}

const HEALTHY: LinkState = { isCut: false, slower: 0, losses: 0 };

/** Returns the map key, such as `a→b`, for one direction of the network link between two nodes. */
export const linkKey = (from: string, to: string): string => `${from}→${to}`;

const changeOf = (act: Act): Partial<LinkState> | undefined => {
  if (act.do === 'cut' || act.do === 'mend') return { isCut: act.do === 'cut' };
  if (act.do === 'slow') return { slower: act.ms };
  return act.do === 'lose' ? { losses: act.perMille } : undefined;
};

/** Returns the link directions that are faulty at `time`, keyed by `linkKey`. */
export const linksAt = ({ acts }: Scenario, time: number): ReadonlyMap<string, LinkState> => {
  const links = new Map<string, LinkState>();
  for (const act of acts) {
    if (act.at > time) break;
    const change = changeOf(act);
    if (change === undefined || !('from' in act)) continue;
    const key = linkKey(act.from, act.to);
    const state = { ...HEALTHY, ...links.get(key), ...change };
    if (state.isCut || state.slower > 0 || state.losses > 0) links.set(key, state);
    else links.delete(key);
  }
  return links;
};

export const describeLink = ({ isCut, slower, losses, isWorse, isSilent, isUnknown }: LinkState): string => {
  if (isUnknown) return '? unknown';
  if (isSilent) return '✗ silent';
  if (isCut) return '✂ cut';
  const lost = losses > 0 && `${losses / 10}% loss`;
  return [isWorse && 'degraded', slower > 0 && 'slow', lost].filter(Boolean).join(', ');
};
