import type { NodeView } from './node-view-builder.js';

/** The initial view of a node about which nothing is known yet. */
export const UNSEEN: Omit<NodeView, 'node'> = {
  state: 'down',
  isWiped: false,
  leading: 'follows',
  ballot: '',
  promised: undefined,
  cells: [],
  standing: 'member',
};
