import { multiPaxos, partitioned, state } from '@synod/core';

const apply = (items: Record<string, number>, { customer, add }: { customer: string; add: number }) =>
  (items[customer] = (items[customer] ?? 0) + add);

export const orders = partitioned(
  'orders',
  4,
  multiPaxos(),
  state({ initial: {} as Record<string, number>, apply, read: (items) => items }),
);
