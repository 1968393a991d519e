import type { MultiPaxosSettings, Topology } from '@synod/core';
import type { Coverage } from '@synod/core/simulation';

/**
 * Settings that cause elections, snapshots, checkpoints, truncation and session eviction within seconds. A learner retains about thirty
 * slots, so a node that is away for a second needs a snapshot. The session limit is one too low.
 */
export const small = ({ nodes }: Topology): MultiPaxosSettings => ({
  election: { min: 150, max: 1500 },
  window: { slots: 8 },
  snapshot: { slots: 40, bytes: 4096 },
  tail: 10,
  sessions: { sessions: Math.max(1, nodes.length - 1), outstanding: 8 },
});

/** Segments of about thirty frames, which are created and dropped every second, and a durability mark after every short idle period. */
export const SMALL_LOG = { segmentBytes: 4096, markDelay: 20 };

/** A restarted node truncates a write to its log that a crash has torn. */
export const tornTail: Coverage = {
  name: 'torn tail',
  watch: (seen) => ({
    logged: (_node, _level, _message, details = {}) => {
      if ('code' in details && details.code === 'TORN_TAIL') seen();
    },
  }),
};

/** Client nodes outside the cluster. */
export const OUTSIDE = ['outside'];
