import type { Invariant } from '@synod/core/simulation';

/** Clocks drift by at most 20%, except for short stalls. */
const CLOCKS = 0.8;

/** NoEarlyTimeout: no call times out before the deadline that its caller set. Each walk has its own instance. */
export class NoEarlyTimeout {
  /** The timeout of each operation, in ms. */
  readonly #deadlines = new Map<string, number>();

  recordCall(id: string, deadline: number): void {
    this.#deadlines.set(id, deadline);
  }

  readonly invariant: Invariant = {
    name: 'NoEarlyTimeout',
    watch: (report) => ({
      traces: [],
      answered: ({ id, node, invokedAt, answeredAt = 0, code, reason }) => {
        const deadline = this.#deadlines.get(id);
        const waited = answeredAt - invokedAt;
        if (code === 'UNAVAILABLE' && deadline !== undefined && waited < CLOCKS * deadline)
          report(`${node} tells ${id} after ${waited} of ${deadline} ms that there was no answer in time: ${reason}`);
      },
    }),
  };
}
