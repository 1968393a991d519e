import { multiPaxos, partitioned, replicated, state } from '@synod/core';

export const orders = partitioned(
  'orders',
  6,
  multiPaxos(),
  state({
    initial: {},
    apply: (items, { customer, add }) => {
      items[customer] = (items[customer] ?? 0) + add;
      return items[customer];
    },
    read: (items, customer) => items[customer] ?? 0,
  }),
);

export const notes = replicated({
  name: 'notes',
  initial: { all: [] },
  commands: { add: (value, text) => value.all.push(text) },
  reads: { all: (value) => value.all },
});

/** A module may also export values that are not groups. */
export const CUSTOMERS = ['ada', 'bob', 'eve', 'joe', 'kim', 'lea', 'max', 'pat'];
