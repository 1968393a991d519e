import type { Applied, Invariant, Observer, Report } from '../../consensus/simulation-observer-types.js';

/**
 * LogTime: the log time that the state machine receives with its commands never decreases, despite leader changes, clock skew and snapshot
 * restores.
 */
export const logTime: Invariant = { name: 'LogTime', watch: (report) => new LogTimeMonotone(report) };

class LogTimeMonotone implements Observer {
  /** The log time of the command at each position, as first reported by any replica. */
  readonly #times: number[] = [];

  constructor(private readonly report: Report) {}

  applied({ node, op, position, time }: Applied): void {
    const before = this.#times[position - 1];
    if (before !== undefined && time < before)
      this.report(`${node} executed ${op} at log time ${time}, after command ${position - 1} at ${before}`);
    this.#times[position] ??= time;
  }
}
