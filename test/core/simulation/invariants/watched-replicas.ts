import { type Invariant, type Operation, RecordingMachine } from '@synod/core/simulation';

/** Creates replicas whose executions one invariant observes. */
export const watch = (invariant: Invariant) => {
  const violations: string[] = [];
  const observer = invariant.watch((violation) => violations.push(violation));
  const machine = (node: string, incarnation = 1) => {
    observer.booted?.(node, incarnation);
    return new RecordingMachine({
      applied: ({ index: slot, time }, op, position, digest) => observer.applied?.({ node, incarnation, slot, time, op, position, digest }),
      restored: (ops, digest) => observer.restored?.({ node, incarnation, ops, digest }),
    });
  };
  /** Executes `slots`, each a list of commands; log time is the slot's number. */
  const execute = (replica: RecordingMachine, from: number, ...slots: string[][]) => {
    for (const [i, ops] of slots.entries()) for (const op of ops) replica.apply({ op }, { index: from + i, time: from + i });
  };
  const operation = (id: string, more: Partial<Operation> = {}): Operation => ({
    id,
    client: 'c',
    node: 'a',
    op: 'append',
    arg: id,
    invokedAt: 0,
    outcome: 'pending',
    ...more,
  });
  return { violations, observer, machine, execute, operation };
};
