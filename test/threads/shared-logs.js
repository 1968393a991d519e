import { multiPaxos, partitioned, state } from '@synod/core';

export const shards = partitioned('shards', { partitions: 5, logs: 2 }, multiPaxos(), (partition) =>
  state({ initial: { total: partition }, apply: (value, amount) => (value.total += amount), read: (value) => value.total }),
);
