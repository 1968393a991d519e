import { colocated, group, multiPaxos, state } from '@synod/core';

/** A minimal state machine. */
export const counter = state({
  initial: { total: 0 },
  apply: (value, command: { add: number }) => {
    value.total += command.add;
    return value.total;
  },
  read: (value, _query: 'total') => value.total,
});

export const counters = group('counters', multiPaxos(), counter);

/** Three nodes that have every role. */
export const cluster = colocated(['a', 'b', 'c']);

export type Command = { add: number } | { explode: string };

/** A counter for one node, with faults: `{ explode: node }` and the query "nonsense" throw, and a fractional amount is invalid. */
export const counterAt = (node: string) =>
  state<{ total: number }, Command, number, 'total' | 'nonsense', number>({
    initial: { total: 0 },
    apply(state, command) {
      if ('explode' in command && command.explode === node) throw new Error('this replica cannot');
      if ('add' in command) state.total += command.add;
      return state.total;
    },
    read(state, query) {
      if (query === 'nonsense') throw new Error('no such query');
      return state.total;
    },
    validate(command) {
      if ('add' in command && !Number.isInteger(command.add)) throw new TypeError('add must be whole');
    },
  });
