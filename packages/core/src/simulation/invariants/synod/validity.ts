import type { TraceEvent } from '../../../actor/effect.js';
import type { Invariant, Observer, Operation, Report } from '../../../consensus/observer.js';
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
  readonly #wanted = new Set<number>();
  /** The values that clients proposed, as recorded in their operations (JSON). */
  readonly #asked = new Set<string>();

  constructor(private readonly report: Report) {}

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'request') this.#wanted.add(digestBytes(event.payload));
    else if (event.event === 'propose') for (const entry of event.entries) this.#check(node, 'proposes', entry);
    else if (event.event === 'apply') this.#check(node, 'learns', event.entry);
  }

  invoked({ arg }: Operation): void {
    if (arg !== undefined) this.#asked.add(JSON.stringify(arg));
  }

  answered({ id, outcome, result }: Operation): void {
    const told = JSON.stringify(result);
    if (outcome === 'done' && !this.#asked.has(told)) this.report(`${id} received ${told}, which no client proposed`);
  }

  #check(node: string, does: string, { payload }: Entry): void {
    if (!this.#wanted.has(digestBytes(payload))) this.report(`${node} ${does} a value of ${payload.length} bytes that no client requested`);
  }
}
