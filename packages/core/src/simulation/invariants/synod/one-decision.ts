import type { Invariant, Observer, Operation, Report } from '../../../consensus/simulation-observer-types.js';

/**
 * OneDecision (Lamport, Paxos Made Simple, §2.1: only a single value is chosen, and a process never learns that a value has been chosen
 * unless it actually has been): all clients that receive a value receive the same one, at any time and on any node.
 */
export const oneDecision: Invariant = { name: 'OneDecision', watch: (report) => new OneDecision(report) };

class OneDecision implements Observer {
  #first: Operation | undefined;

  constructor(private readonly report: Report) {}

  answered(operation: Operation): void {
    if (operation.outcome !== 'done') return;
    const first = (this.#first ??= operation);
    if (formatResult(operation) !== formatResult(first))
      this.report(
        `${first.id} received ${formatResult(first)} on ${first.node}, ${operation.id} ${formatResult(operation)} on ${operation.node}`,
      );
  }
}

const formatResult = ({ result }: Operation): string => JSON.stringify(result);
