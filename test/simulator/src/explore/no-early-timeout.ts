import type { Invariant } from '@synod/core/simulation';

/** Clocks go wrong by a fifth at most, but for moments. */
const CLOCKS = 0.8;

/** ToldInTime: nobody is told that he waited in vain before he has waited for as long as he said. For one walk. */
export class ToldInTime {
  /** By operation, how long its caller said that it would wait, ms. */
  readonly #deadlines = new Map<string, number>();

  asked(id: string, deadline: number): void {
    this.#deadlines.set(id, deadline);
  }

  readonly invariant: Invariant = {
    name: 'ToldInTime',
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
