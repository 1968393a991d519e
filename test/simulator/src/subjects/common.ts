import type { MultiPaxosSettings, Topology } from '@synod/core';
import type { Coverage } from '@synod/core/simulation';

/**
 * Elections, snapshots, checkpoints, truncation and eviction within seconds: a history that never forgets tests little. A learner
 * keeps some thirty slots for others, so who was away for a second takes a snapshot; and one session too few is kept.
 */
export const small = ({ nodes }: Topology): MultiPaxosSettings => ({
  election: { least: 150, most: 1500 },
  window: { slots: 8 },
  snapshot: { slots: 40, bytes: 4096 },
  tail: 10,
  sessions: { sessions: Math.max(1, nodes.length - 1), outstanding: 8 },
});

/** Segments of some thirty frames, begun, left and dropped every second; and a mark wherever the log falls idle for a moment. */
export const SMALL_LOG = { segmentBytes: 4096, markDelay: 20 };

/** A node that comes back finds that a crash has torn the last write to its log, and cuts it off. */
export const tornTail: Coverage = {
  name: 'torn tail',
  watch: (seen) => ({
    logged: (_node, _level, _message, details = {}) => {
      if ('code' in details && details.code === 'TORN_TAIL') seen();
    },
  }),
};

/** Nodes outside the cluster, which only ask. */
export const OUTSIDE = ['outside'];
