import type { Report } from './log-merge.js';

/** An acceptor's campaign to lead a view, with the reports that it has collected. */
export class Candidacy {
  readonly reports = new Map<string, Report>();
  /** The acceptors that have answered this candidate's request for their logs, with a report or a refusal. */
  readonly answered = new Set<string>();

  /**
   * `first` is the slot from which the other acceptors report their logs; all earlier slots are chosen. `startedAt` is the start of the
   * campaign, in ms.
   */
  constructor(
    readonly view: number,
    readonly first: number,
    readonly startedAt: number,
  ) {}
}
