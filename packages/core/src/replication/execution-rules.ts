/**
 * The execution semantics of a batch. `as released` is the behaviour of versions before log format 7: the state is not normalized after
 * commands; replicas compare results as they are at the end of the batch, when later commands may have mutated them; and if the results do
 * not fit together, the last ones are withheld.
 */
export type ExecutionRules = 'exact' | 'as released';
