import type { Envelope } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import { sameCommand } from '../command.js';
import type { LearnDecision } from '../messages.js';
import { describeCommand } from './command-helpers.js';

/**
 * InstanceAgree: all commits of an instance have the same command and the same dependencies. A commit counts once a learner receives it,
 * since it is durable by then.
 */
export const instanceAgree: Invariant = { name: 'InstanceAgree', overhears: ['learner'], watch: (report) => new InstanceAgree(report) };

class InstanceAgree implements Observer {
  readonly messageKinds = ['learn'];
  readonly #commits = new Map<number, LearnDecision & { readonly node: string }>();

  constructor(private readonly report: Report) {}

  received({ to: { node }, message }: Envelope): void {
    const commit = message as LearnDecision;
    const { instance, command, dependencies } = commit;
    const first = this.#commits.get(instance);
    if (first === undefined) this.#commits.set(instance, { ...commit, node });
    else if (!sameCommand(first.command, command) || String(first.dependencies) !== String(dependencies))
      this.report(
        `${first.node} commits ${describeCommand(first.command)} after ${first.dependencies} in instance ${instance}, and ${node} ${describeCommand(command)} after ${dependencies}`,
      );
  }
}
