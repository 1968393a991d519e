import type { Report } from './pick.js';

/** An acceptor's campaign to lead a view, with the reports that it has collected. */
export class Candidacy {
  readonly reports = new Map<string, Report>();
  /** The nodes that have reported or refused. */
  readonly answered = new Set<string>();

  /** All slots before `first` are chosen. `begunAt` is the start of the campaign, in ms. */
  constructor(
    readonly view: number,
    readonly first: number,
    readonly begunAt: number,
  ) {}
}
