import type { Invariant, Operation } from '@synod/core/simulation';

/**
 * The one exception to "a read settles it" (docs/calls.md): a node that works for a caller on another node stops by its own clock, and so goes on for as
 * much longer as that has stood still. It reports nothing, but moves the time from which such outcomes count as settled. For one walk.
 */
export class LateHosts {
  readonly #unknown: Operation[] = [];
  /** ms for which clocks have nearly stood still. */
  #stood = 0;

  constructor(private readonly proposes: (node: string) => boolean) {}

  slowed(ms: number): void {
    this.#stood += ms;
    for (const operation of this.#unknown) putOff(operation, ms);
  }

  readonly invariant: Invariant = {
    name: 'LateHosts',
    watch: () => ({
      traces: [],
      answered: (operation) => {
        const { settledBy, node, reason = '' } = operation;
        // A member that has lost its data asks others, too.
        if (settledBy !== 'read' || (this.proposes(node) && !reason.includes('no proposer answered'))) return;
        this.#unknown.push(operation);
        putOff(operation, this.#stood);
      },
    }),
  };
}

const putOff = (operation: Operation, ms: number): void => void Object.assign(operation, { settledIn: (operation.settledIn ?? 0) + ms });
