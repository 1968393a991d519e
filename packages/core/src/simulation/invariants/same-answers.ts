import type { Invariant, Observer, Report } from '../../consensus/simulation-observer-types.js';

/** Records the results of one incarnation of a replica. */
export interface ResultRecorder {
  /** Called when the replica's state is replaced, after which it may execute earlier commands again. */
  restored(): void;
  answered(slot: number, command: unknown, answer: string): void;
}

/** SameAnswers: all replicas return the same result for a command, whichever program they run. Use one instance per history. */
export class SameAnswers implements Invariant {
  readonly name = 'SameAnswers';
  report: Report = () => {};
  /**
   * The first result that any replica returned for each command, which the other replicas must match. Keyed by slot, command, and the
   * number of identical commands before it in that slot.
   */
  readonly #answers = new Map<string, { readonly by: string; readonly answer: string }>();

  watch(report: Report): Observer {
    this.report = report;
    return {};
  }

  /** Returns the recorder for one incarnation of a replica. Its results are ignored once `isAlive` returns false. */
  recorderForReplica(by: string, isAlive: () => boolean): ResultRecorder {
    let at = -1;
    const seen = new Map<string, number>();
    return {
      restored: () => {
        at = -1;
      },
      answered: (slot, command, answer) => {
        if (!isAlive()) return;
        if (slot !== at) seen.clear();
        at = slot;
        const text = JSON.stringify(command);
        const nth = seen.get(text) ?? 0;
        seen.set(text, nth + 1);
        const key = `${slot} ${nth} ${text}`;
        const first = this.#answers.get(key);
        if (first === undefined) this.#answers.set(key, { by, answer });
        else if (first.answer !== answer)
          this.report(`slot ${slot}: ${first.by} answers ${text} with ${first.answer}, and ${by} answers with ${answer}`);
      },
    };
  }
}
