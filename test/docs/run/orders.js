import { multiPaxos, partitioned, state } from '@synod/core';

const apply = (items, { customer, add }) => (items[customer] = (items[customer] ?? 0) + add);

export const orders = partitioned('orders', 4, multiPaxos(), state({ initial: {}, apply }));
