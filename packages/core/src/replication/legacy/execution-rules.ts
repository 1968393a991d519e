/**
 * The rules by which a batch is executed: `exact` in log formats 7 to 9, and `as released` before. Under the old rules, the state is not
 * normalized (made equal to what a snapshot would restore) after commands; replicas compare results as they are at the end of the batch,
 * when later commands may have mutated them; and if the results do not fit together, the last ones are withheld.
 */
export type ExecutionRules = 'exact' | 'as released';
