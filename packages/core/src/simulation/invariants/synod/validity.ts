import type { TraceEvent } from '../../../actor/effect.js';
import type { Invariant, Observer, Operation, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { digestBytes } from '../../../encoding/digest.js';
import type { Entry } from '../../../replication/log/entry.js';

/**
 * Validity (Lamport, Paxos Made Simple, §2.1: only a value that has been proposed may be chosen): every value that a proposer proposes, a
 * learner learns or a client receives is, byte for byte, one that some client proposed.
 */
export const validity: Invariant = { name: 'Validity', watch: (report) => new Validity(report) };

class Validity implements Observer {
  readonly traces = ['request', 'propose', 'apply'];
  /** Digests of the values that clients submitted to their nodes. */
  readonly #requestedDigests = new Set<number>();
  /** The values that clients proposed, as recorded in their operations (JSON). */
  readonly #proposedValues = new Set<string>();

  constructor(private readonly report: Report) {}

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'request') this.#requestedDigests.add(digestBytes(event.payload));
    else if (event.event === 'propose') for (const entry of event.entries) this.#check(node, 'proposes', entry);
    else if (event.event === 'apply') this.#check(node, 'learns', event.entry);
  }

  invoked({ arg }: Operation): void {
    if (arg !== undefined) this.#proposedValues.add(JSON.stringify(arg));
  }

  answered({ id, outcome, result }: Operation): void {
    const received = JSON.stringify(result);
    if (outcome === 'done' && !this.#proposedValues.has(received)) this.report(`${id} received ${received}, which no client proposed`);
  }

  #check(node: string, verb: string, { payload }: Entry): void {
    if (!this.#requestedDigests.has(digestBytes(payload)))
      this.report(`${node} ${verb} a value of ${payload.length} bytes that no client requested`);
  }
}
