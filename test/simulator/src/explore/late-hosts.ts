import { legacyText } from '@synod/core/internal/text';
import type { Invariant, Operation } from '@synod/core/simulation';

/**
 * Models the one exception to "a read settles it" (docs/reference/calls.md): a node that works for a remote caller stops by its own clock, and so
 * continues for as long as that clock was stalled. This class reports nothing, but postpones the time at which such outcomes count as
 * settled. Each walk has its own instance.
 */
export class LateHosts {
  readonly #unknown: Operation[] = [];
  /** For each node, the total time in ms for which its clock was stalled. */
  readonly #stalledMs = new Map<string, number>();

  constructor(
    private readonly now: () => number,
    private readonly proposes: (node: string) => boolean,
  ) {}

  /** A stall of the caller's own clock does not count, nor does a stall after the work has ended. */
  recordSlowdown(node: string, ms: number): void {
    this.#stalledMs.set(node, (this.#stalledMs.get(node) ?? 0) + ms);
    for (const operation of this.#unknown) {
      const { answeredAt = 0, settledIn = 0 } = operation;
      if (operation.node !== node && this.now() <= answeredAt + settledIn) postpone(operation, ms);
    }
  }

  readonly invariant: Invariant = {
    name: 'LateHosts',
    watch: () => ({
      traces: [],
      answered: (operation) => {
        const { settledBy, node, reason = '' } = operation;
        // A member that has lost its data also forwards its calls.
        if (settledBy !== 'read' || (this.proposes(node) && !reason.includes(legacyText.NO_PROPOSER_ANSWERED))) return;
        this.#unknown.push(operation);
        // The caller may have read the clock of its host before that clock stalled.
        postpone(operation, Math.max(0, ...[...this.#stalledMs].map(([host, ms]) => (host === node ? 0 : ms))));
      },
    }),
  };
}

const postpone = (operation: Operation, ms: number): void => void Object.assign(operation, { settledIn: (operation.settledIn ?? 0) + ms });
