import type { Invariant } from '@synod/core/simulation';

/** All commands that replicas have executed, in order, each with its slot. */
export class ExecutedCommands {
  readonly ops: string[] = [];

  readonly invariant: Invariant = {
    name: 'Chronicle',
    watch: () => ({
      applied: ({ position, op }) => {
        this.ops[position] = op;
      },
    }),
  };
}
