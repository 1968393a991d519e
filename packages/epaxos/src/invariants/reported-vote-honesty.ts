import type { Envelope, TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import type { EPaxosEvent } from '../events.js';
import type { Promised } from '../messages.js';

type Vote = TraceEvent & Extract<EPaxosEvent, { readonly event: 'vote' }>;

/**
 * VbalHonest (Sutra, On the correctness of Egalitarian Paxos): the vote that an acceptor reports in a promise is one that it really cast,
 * at the reported ballot.
 */
export const vbalHonest: Invariant = { name: 'VbalHonest', overhears: ['leader'], watch: (report) => new ReportedVoteHonesty(report) };

class ReportedVoteHonesty implements Observer {
  readonly traces = ['vote'];
  readonly messageKinds = ['promised'];
  readonly #votes = new Set<string>();

  constructor(private readonly report: Report) {}

  traced(node: string, event: TraceEvent): void {
    const { instance, voted, status, dependencies } = event as Vote;
    this.#votes.add(`${node} ${instance} ${voted} ${status} ${dependencies}`);
  }

  received({ from: { node }, message }: Envelope): void {
    const { instance, voted, status, dependencies } = message as Promised;
    if (status === 'unknown' ? voted > 0 : !this.#votes.has(`${node} ${instance} ${voted} ${status} ${dependencies}`))
      this.report(`${node} reports that it has ${status} instance ${instance} at ballot ${voted}, after ${dependencies}, and never did`);
  }
}
