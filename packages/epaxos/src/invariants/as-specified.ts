import type { Address, Envelope, RecoveredRole, TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import { TraceValidator } from '@synod/core/specification';
import { recoverState } from '../acceptor/acceptor-log.js';
import { OWNERS_BALLOT } from '../ballots.js';
import type { EPaxosEvent } from '../events.js';
import { isWithin, ownerOf } from '../instances.js';
import type { Learn } from '../messages.js';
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
  readonly hears = ['learn'];
  #members: readonly string[] = [];
  #traceValidator = new TraceValidator(egalitarianPaxosSpecification(0));

  constructor(private readonly report: Report) {}

  /**
   * Resets the acceptor's model state to its recovered state. Anything lost in the crash must not have been sent, or some node will later
   * learn a value that is not decided.
   */
  recovered({ node }: Address, role: RecoveredRole): void {
    const at = this.#members.indexOf(node);
    if (at < 0) return;
    const { table } = recoverState(role, this.#members.length);
    const { instances } = this.#traceValidator.state;
    for (const [name, instance] of Object.entries(instances)) {
      if (isWithin(Number(name), table.forgotten)) continue;
      const { [at]: _, ...acceptors } = instance.acceptors;
      const state = table.states.get(Number(name));
      instances[Number(name)] = { ...instance, acceptors: { ...acceptors, ...(state !== undefined && { [at]: state }) } };
    }
  }

  /** Records a decision when a learner receives it, at which point it is durable at its source. */
  received({ to: { node }, message }: Envelope): void {
    this.#decide(node, message as Learn);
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
        return this.#take(node, 'promise', { at, instance: event.instance, ballot: event.ballot });
      case 'vote': {
        const { instance, voted: ballot, status, command, dependencies, unchanged } = event;
        const vote = { at, instance, ballot, command, dependencies };
        if (status === 'accepted') return this.#take(node, 'accept', vote);
        if (ballot === OWNERS_BALLOT && at === ownerOf(instance, this.#members.length)) return this.#take(node, 'begin', vote);
        return this.#take(node, 'preAccept', { ...vote, unchanged });
      }
      case 'fast path':
        return this.#take(node, 'commitFast', { instance: event.instance });
      case 'slow path': {
        const { event: _, ...step } = event;
        return this.#take(node, 'propose', step);
      }
      case 'pick': {
        const { event: _, rule: _rule, ...step } = event;
        return this.#take(node, 'recover', step);
      }
      case 'commit': {
        const { instance, command, dependencies } = event;
        // The owner has just recorded this commit in its fast-path step.
        if (instanceOf(this.#state, instance).acceptors[at]?.status === 'committed') return;
        this.#decide(node, event);
        return this.#take(node, 'learn', { at, instance, command, dependencies });
      }
    }
  }

  get #state(): State {
    return this.#traceValidator.state;
  }

  #decide(node: string, { instance, command, dependencies }: { readonly instance: number } & Proposal): void {
    const proposal = { command, dependencies };
    if (instanceOf(this.#state, instance).decided.some((one) => sameProposal(one, proposal))) return;
    this.#take(node, 'decide', { instance, ...proposal });
  }

  #take<Kind extends keyof Steps>(node: string, action: Kind, step: Steps[Kind]): void {
    const wrong = this.#traceValidator.take(action, step);
    if (wrong !== undefined) this.report(`${node}: ${wrong}`);
  }
}
