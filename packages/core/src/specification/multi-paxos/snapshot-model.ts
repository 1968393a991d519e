import type { BoundedModel } from '../model-checker.js';
import { renameKeys } from '../rename-keys.js';
import { fingerprint } from '../state-helpers.js';
import type { Replica, State, Steps } from './snapshot-specification.js';
import type { Value } from './specification.js';

/** Parameters of the bounded model of snapshots. */
export interface SnapshotWorld {
  readonly replicas: readonly string[];
  /** The chosen value of each slot. */
  readonly log: readonly Value[];
}

/** Builds a bounded model in which replicas take and transfer snapshots. */
export const snapshotWorld = ({ replicas, log }: SnapshotWorld): BoundedModel<State, Steps> => {
  const each = replicas.map((at) => ({ at }));
  const positions = Array.from({ length: log.length + 1 }, (_, next) => next);
  // A snapshot transfer has two chunks. Try taking the first at every log position, and the second at the same position or at the end of
  // the log.
  const installsByLogLength = positions.map((length) =>
    replicas.flatMap((at) =>
      positions.slice(1, length + 1).flatMap((one) => [one, length].map((other) => ({ at, of: [one, other] as const }))),
    ),
  );
  const restarts = replicas.flatMap((at) => positions.map((from) => ({ at, from })));
  return {
    tries: {
      choose: ({ log: { length } }) => log.slice(length, length + 1).map((value) => ({ value })),
      execute: () => each,
      save: () => each,
      install: ({ log: { length } }) => installsByLogLength[length] ?? [],
      restart: ({ replicas: of }) => restarts.filter(({ at, from }) => from <= (of[at] as Replica).saved.next),
      forget: ({ forgotten, log: { length } }) => (forgotten < length ? [{ below: forgotten + 1 }] : []),
    },
    representative: (state) => sorted(state, replicas),
  };
};

/** Symmetry reduction: returns the state with the interchangeable replicas sorted by their contents. */
const sorted = (state: State, names: readonly string[]): State => {
  const order = names
    .map((at) => ({ at, key: fingerprint(state.replicas[at]) + Number(state.lost.includes(at)) }))
    .sort((one, other) => one.key - other.key)
    .map(({ at }) => at);
  if (order.every((at, i) => at === names[i])) return state;
  return {
    ...state,
    replicas: renameKeys(state.replicas, order, names),
    lost: Object.freeze(names.filter((_, i) => state.lost.includes(order[i] as string))),
  };
};
