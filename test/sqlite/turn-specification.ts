import type { BoundedModel, Specification } from '@synod/core/specification';

/*
 * The turn and the base rule of `sqliteDatabase`. The log is one sequence, and entries may reach it late, in any order, or never. The turn is
 * deliberately absent from the rules: any writer may run at any time, because a lease can expire unnoticed. So safety does not depend on it.
 *
 * Replicas are correct here. A corrupt replica is outside the model: a transaction that fails in a replay is skipped, but still counts as
 * accepted, so the bases of all replicas stay equal until the minority is repaired.
 */

/** A transaction, with the history of the replica on which it ran. */
export interface Proposal {
  readonly id: string;
  readonly saw: readonly string[];
  isLogged: boolean;
}

export interface State {
  /** The accepted transactions, in log order. */
  readonly history: string[];
  readonly proposals: Proposal[];
  readonly acknowledged: string[];
}

export interface Steps {
  /** A transaction runs on a replica that has applied a prefix of the history. The length of that prefix is its base. */
  readonly run: { readonly id: string; readonly base: number };
  readonly accept: { readonly id: string };
  readonly ignore: { readonly id: string };
  readonly acknowledge: { readonly id: string };
}

const proposalOf = ({ proposals }: State, id: string): Proposal => proposals.find((proposal) => proposal.id === id) as Proposal;

export const turnSpecification: Specification<State, Steps> = {
  name: 'statements with a base',
  begin: () => ({ history: [], proposals: [], acknowledged: [] }),
  actions: {
    run: {
      when: { 'it runs once': ({ proposals }, { id }) => proposals.every((proposal) => proposal.id !== id) },
      does: ({ history, proposals }, { id, base }) => void proposals.push({ id, saw: history.slice(0, base), isLogged: false }),
    },
    accept: {
      when: { 'its base is the present one': (state, { id }) => proposalOf(state, id).saw.length === state.history.length },
      does: (state, { id }) => {
        proposalOf(state, id).isLogged = true;
        state.history.push(id);
      },
    },
    ignore: {
      when: {},
      does: (state, { id }) => {
        proposalOf(state, id).isLogged = true;
      },
    },
    acknowledge: {
      when: { 'it was accepted': ({ history }, { id }) => history.includes(id) },
      does: ({ acknowledged }, { id }) => void acknowledged.push(id),
    },
  },
  invariants: {
    'every accepted transaction ran on exactly the transactions before it': (state) =>
      state.history.every((id, i) => proposalOf(state, id).saw.join() === state.history.slice(0, i).join()),
    'every acknowledged transaction is in the history': ({ acknowledged, history }) => acknowledged.every((id) => history.includes(id)),
  },
};

const unlogged = ({ proposals }: State) => proposals.filter(({ isLogged }) => !isLogged).map(({ id }) => ({ id }));

export const turnWorld = (ids: readonly string[]): BoundedModel<State, Steps> => ({
  tries: {
    run: ({ history }) => ids.flatMap((id) => Array.from({ length: history.length + 1 }, (_, base) => ({ id, base }))),
    accept: unlogged,
    ignore: unlogged,
    acknowledge: ({ proposals, acknowledged }) => proposals.filter(({ id }) => !acknowledged.includes(id)).map(({ id }) => ({ id })),
  },
});
