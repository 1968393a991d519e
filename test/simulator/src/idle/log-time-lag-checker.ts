import type { Invariant } from '@synod/core/simulation';

/** An acceptor votes for an entry that is up to 2 s late. The rest covers promises in transit, and offsets that were not recorded. */
const MAX_LAG_MS = 3000;

/** Checks LogTimeCurrent: no command sees a time that the slowest wall clock had long passed when the command was submitted. */
export class LogTimeLagChecker {
  readonly counts = { 'checks of log time': 0 };
  /** The leader that was elected last. */
  leader: string | undefined;

  /** `nodes` have clocks that are right, except for a constant offset. */
  constructor(private readonly nodes: readonly string[]) {}

  readonly invariant: Invariant = {
    name: 'LogTimeCurrent',
    watch: (report, clocksOf) => {
      const submittedAt = new Map<string, number>();
      return {
        traces: ['lead'],
        traced: (node) => void (this.leader = node),
        invoked: ({ id }) => void (clocksOf && submittedAt.set(id, Math.min(...this.nodes.map((node) => clocksOf(node).day)))),
        applied: ({ node, op, time }) => {
          const at = submittedAt.get(op);
          if (at === undefined) return;
          submittedAt.delete(op);
          this.counts['checks of log time']++;
          if (at - time > MAX_LAG_MS) report(`${node} executes ${op} at a log time that is ${at - time} ms behind all clocks`);
        },
      };
    },
  };
}
