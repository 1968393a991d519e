import type { Envelope } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import { isWithin } from '../instance-numbering.js';
import type { LearnDecision } from '../messages.js';
import { interferes } from './command-helpers.js';

/**
 * ConflictEdge: of any two interfering commands, at least one depends on the other. Otherwise nodes could execute them in different orders.
 */
export const conflictEdge: Invariant = { name: 'ConflictEdge', overhears: ['learner'], watch: (report) => new ConflictEdge(report) };

class ConflictEdge implements Observer {
  readonly messageKinds = ['learn'];
  readonly #commits = new Map<number, LearnDecision>();

  constructor(private readonly report: Report) {}

  received({ to: { node }, message }: Envelope): void {
    const commit = message as LearnDecision;
    const { instance, command, dependencies } = commit;
    if (this.#commits.has(instance)) return;
    for (const other of this.#commits.values())
      if (!isWithin(other.instance, dependencies) && !isWithin(instance, other.dependencies) && interferes(command, other.command))
        this.report(`${node} commits instance ${instance}, which interferes with ${other.instance}, and neither depends on the other`);
    this.#commits.set(instance, commit);
  }
}
