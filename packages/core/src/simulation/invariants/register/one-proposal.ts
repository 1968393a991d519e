import type { TraceEvent } from '../../../actor/effect.js';
import { formatBallot } from '../../../consensus/ballot.js';
import type { ProposeEvent, RegisterEvent, VoteEvent } from '../../../consensus/register/events.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import { sameBytes } from '../../../encoding/byte-reader-writer.js';

/**
 * The OneValuePerBallot invariant (Lamport, The Part-Time Parliament, §2.1) for registers: at each ballot, only one state of a key is
 * proposed and voted for.
 */
export const oneProposal: Invariant = { name: 'OneValuePerBallot', watch: (report) => new OneProposal(report) };

class OneProposal implements Observer {
  readonly traces = ['propose', 'vote'];
  readonly #states = new Map<string, Uint8Array>();

  constructor(private readonly report: Report) {}

  traced(node: string, traced: TraceEvent): void {
    const { key, ballot, state } = traced as RegisterEvent as ProposeEvent | VoteEvent;
    const name = `${formatBallot(ballot)} ${key}`;
    const before = this.#states.get(name);
    if (before === undefined) this.#states.set(name, state.slice());
    else if (!sameBytes(before, state)) this.report(`${node}: a second state of ${JSON.stringify(key)} at ballot ${formatBallot(ballot)}`);
  }
}
