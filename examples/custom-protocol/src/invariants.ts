import { compareBallots, formatBallot, NO_BALLOT, type Ballot as Tag, type TraceEvent } from 'synod/core/consensus';
import { type Coverage, eventCoverage, type Invariant, type Observer, type Report } from 'synod/core/simulation';

/** The trace events that coordinators emit for their operations. */
type OperationEvent = TraceEvent &
  (
    | { readonly event: 'begin'; readonly operation: string; readonly writes: boolean }
    | { readonly event: 'end'; readonly operation: string; readonly tag: Tag }
  );

/**
 * TagOrder (Lynch, Distributed Algorithms, lemma 13.16): an operation that begins when another has ended has no lower tag, and a
 * higher one if it writes. With that, tags are the order that makes a history linearizable.
 */
export const tagOrder: Invariant = { name: 'TagOrder', watch: (report) => new TagOrder(report) };

class TagOrder implements Observer {
  readonly traces = ['begin', 'end'];
  /** The highest tag of an operation that has ended. */
  #ended: Tag = NO_BALLOT;
  /** The operations in flight, with the highest tag at their start. */
  readonly #began = new Map<string, { readonly ended: Tag; readonly writes: boolean }>();
  private readonly report: Report;

  constructor(report: Report) {
    this.report = report;
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as OperationEvent;
    if (event.event === 'begin') {
      this.#began.set(event.operation, { ended: this.#ended, writes: event.writes });
      return;
    }
    const { operation, tag } = event;
    // A retried operation started earlier, and keeps its original tag.
    const began = this.#began.get(operation);
    if (began !== undefined && compareBallots(tag, began.ended) < (began.writes ? 1 : 0))
      this.report(`${node} ends ${operation} at ${formatBallot(tag)}, which began when another had ended at ${formatBallot(began.ended)}`);
    this.#began.delete(operation);
    if (compareBallots(tag, this.#ended) > 0) this.#ended = tag;
  }
}

/** The situations that simulated histories should cover. */
export const atomicRegisterCoverage: readonly Coverage[] = [
  // A read that finds a value which no quorum may hold yet.
  eventCoverage('read written back', 'write back'),
  // An acceptor receives a value older than its own: two writes were concurrent, or a message was delayed.
  eventCoverage('write overtaken', 'overtaken'),
];
