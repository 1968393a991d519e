import type { Address, Envelope, RecoveredRole, TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import { TraceValidator } from '@synod/core/specification';
import { recoverState } from '../acceptor/acceptor-log.js';
import { OWNERS_BALLOT } from '../ballots.js';
import type { EPaxosEvent } from '../events.js';
import { isWithin, ownerOf } from '../instance-numbering.js';
import type { LearnDecision } from '../messages.js';
import {
  egalitarianPaxosSpecification,
  instanceOf,
  type Proposal,
  type State,
  type Steps,
  sameProposal,
} from '../specification/specification.js';

/**
 * AsSpecified: every step that the roles take is allowed by the specification of Egalitarian Paxos in the current state. A history fails at
 * the first invalid step, even if that step has no visible effect.
 */
export const asSpecified: Invariant = {
  name: 'AsSpecified',
  overhears: ['learner'],
  recalls: ['acceptor'],
  watch: (report) => new AsSpecified(report),
};

class AsSpecified implements Observer {
  readonly traces = ['start', 'promise', 'vote', 'fast path', 'slow path', 'pick', 'commit'];
  readonly messageKinds = ['learn'];
  #members: readonly string[] = [];
  #traceValidator = new TraceValidator(egalitarianPaxosSpecification(0));

  constructor(private readonly report: Report) {}

  /**
   * When an acceptor restarts, resets its state in the specification to what it recovered from disk. If the crash lost a vote that it had
   * already sent, the invariant fails later, when a node learns a value that the specification has not decided.
   */
  recovered({ node }: Address, role: RecoveredRole): void {
    const at = this.#members.indexOf(node);
    if (at < 0) return;
    const { table } = recoverState(role, this.#members.length);
    const { instances } = this.#traceValidator.state;
    for (const [name, instance] of Object.entries(instances)) {
      if (isWithin(Number(name), table.compacted)) continue;
      const { [at]: _, ...acceptors } = instance.acceptors;
      const state = table.states.get(Number(name));
      instances[Number(name)] = { ...instance, acceptors: { ...acceptors, ...(state !== undefined && { [at]: state }) } };
    }
  }

  /**
   * Marks an instance as decided in the specification once a learner receives the decision, which the deciding node has persisted by then.
   */
  received({ to: { node }, message }: Envelope): void {
    this.#decide(node, message as LearnDecision);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as EPaxosEvent;
    const at = this.#members.indexOf(node);
    switch (event.event) {
      case 'start':
        if (at >= 0) return;
        this.#members = event.members;
        this.#traceValidator = new TraceValidator(egalitarianPaxosSpecification(event.members.length));
        return;
      case 'promise':
        return this.#validateStep(node, 'promise', { at, instance: event.instance, ballot: event.ballot });
      case 'vote': {
        const { instance, voted: ballot, status, command, dependencies, unchanged } = event;
        const vote = { at, instance, ballot, command, dependencies };
        if (status === 'accepted') return this.#validateStep(node, 'accept', vote);
        if (ballot === OWNERS_BALLOT && at === ownerOf(instance, this.#members.length)) return this.#validateStep(node, 'begin', vote);
        return this.#validateStep(node, 'preAccept', { ...vote, unchanged });
      }
      case 'fast path':
        return this.#validateStep(node, 'commitFast', { instance: event.instance });
      case 'slow path': {
        const { event: _, ...step } = event;
        return this.#validateStep(node, 'propose', step);
      }
      case 'pick': {
        const { event: _, rule: _rule, ...step } = event;
        return this.#validateStep(node, 'recover', step);
      }
      case 'commit': {
        const { instance, command, dependencies } = event;
        // Skip this commit event if the specification already shows the acceptor as committed, as it does after the owner's fast-path
        // commit.
        if (instanceOf(this.#state, instance).acceptors[at]?.status === 'committed') return;
        this.#decide(node, event);
        return this.#validateStep(node, 'learn', { at, instance, command, dependencies });
      }
    }
  }

  get #state(): State {
    return this.#traceValidator.state;
  }

  #decide(node: string, { instance, command, dependencies }: { readonly instance: number } & Proposal): void {
    const proposal = { command, dependencies };
    if (instanceOf(this.#state, instance).decided.some((one) => sameProposal(one, proposal))) return;
    this.#validateStep(node, 'decide', { instance, ...proposal });
  }

  #validateStep<Kind extends keyof Steps>(node: string, action: Kind, step: Steps[Kind]): void {
    const violation = this.#traceValidator.take(action, step);
    if (violation !== undefined) this.report(`${node}: ${violation}`);
  }
}
