import { colocated, group, multiPaxos, state } from 'synod';

export const NODES = ['a', 'b', 'c'] as const;

export const cluster = colocated(NODES);

export interface Order {
  readonly id: string;
  readonly customer: string;
}

export const orders = group(
  'orders',
  multiPaxos(),
  state({
    initial: { all: [] as Order[] },
    apply: (value, order: Order) => value.all.push(order),
    read: (value, _query: 'all') => value.all,
  }),
);
