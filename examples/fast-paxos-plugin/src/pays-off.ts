import { type FastMode, type FastModeContext, fastMode } from 'synod/fast-paxos';

const WINDOW_MS = 20_000;
/** A change of path costs a ballot, so the gain that opens the path must exceed this share. */
const MARGIN = 0.1;

/** A whole policy: opens the fast path only while the writes of the last 20 s would have been faster on it. */
const paysOffIn = (group: FastModeContext): FastMode => {
  const { node: leader, roundTripMs, quorumMs } = group;
  let batches: { at: number; origin: string }[] = [];
  const classicMsOf = (origin: string): number => {
    const isQuorumWithLeader = quorumMs('classic', (voter) => (voter === leader || voter === origin ? 0 : 1)) === 0;
    return roundTripMs(origin, leader) + (isQuorumWithLeader ? 0 : quorumMs('classic', (voter) => roundTripMs(leader, voter)));
  };
  return {
    recordBatch: (at, _bytes, origin) => batches.push({ at, origin }),
    reasonToClose: (now) => {
      batches = batches.filter(({ at }) => at > now - WINDOW_MS);
      let [classicMs, fastMs] = [0, 0];
      for (const [origin, { length }] of Map.groupBy(batches, (batch) => batch.origin)) {
        const aloneMs = quorumMs('fast', (voter) => roundTripMs(origin, voter));
        const collides = 1 - Math.exp((-(batches.length - length) / WINDOW_MS) * aloneMs);
        classicMs += (length / batches.length) * classicMsOf(origin);
        fastMs += (length / batches.length) * (aloneMs + collides * classicMsOf(origin));
      }
      group.reportEstimate({ classicMs, fastMs });
      return fastMs < (group.isOpen ? 1 : 1 - MARGIN) * classicMs ? undefined : 'the fast path would not pay off';
    },
    decided: () => {},
    closed: () => {},
  };
};

export const paysOff = fastMode((_options, group) => paysOffIn(group));
