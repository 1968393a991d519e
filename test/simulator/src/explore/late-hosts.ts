import type { Invariant, Operation } from '@synod/core/simulation';
import { legacyText } from '@synod/core/text';

/**
 * The one exception to "a read settles it" (docs/calls.md): a node that works for a caller on another node stops by its own clock, so it continues for as
 * long as that clock stood still. It reports nothing, but postpones the time from which such outcomes count as settled. For one walk.
 */
export class LateHosts {
  readonly #unknown: Operation[] = [];
  /** By node, the ms for which its clock has nearly stood still. */
  readonly #stood = new Map<string, number>();

  constructor(
    private readonly now: () => number,
    private readonly proposes: (node: string) => boolean,
  ) {}

  /** Neither the caller's own clock nor a standstill after the work has ended excuses anything. */
  slowed(node: string, ms: number): void {
    this.#stood.set(node, (this.#stood.get(node) ?? 0) + ms);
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
        // A member that has lost its data asks others, too.
        if (settledBy !== 'read' || (this.proposes(node) && !reason.includes(legacyText.NO_PROPOSER_ANSWERED))) return;
        this.#unknown.push(operation);
        // The caller may have read the clock of its host before that stood still.
        postpone(operation, Math.max(0, ...[...this.#stood].map(([host, ms]) => (host === node ? 0 : ms))));
      },
    }),
  };
}

const postpone = (operation: Operation, ms: number): void => void Object.assign(operation, { settledIn: (operation.settledIn ?? 0) + ms });
