import type { Address, RecoveredRole, TraceEvent } from '@synod/core/consensus';
import { placeOfLog } from '@synod/core/internal';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import { TraceValidator } from '@synod/core/specification';
import { recoverState } from '../acceptor/acceptor-log.js';
import { EMPTY_LOG_HASH, type Hash, hashesFrom } from '../acceptor/hash-chained-log.js';
import { type Command, nameOf } from '../command.js';
import type { SpeculativeEvent } from '../events.js';
import { append, hasPrefix, type Log, prefixOf } from '../specification/log.js';
import { type Replica, type Steps, speculativePaxosSpecification, type View } from '../specification/specification.js';

/**
 * AsSpecified: every step that the roles take is allowed by the specification of Speculative Paxos in that state. A history fails at the
 * first invalid step, whether or not it has consequences.
 */
export const asSpecified: Invariant = { name: 'AsSpecified', recalls: ['acceptor'], watch: (report) => new AsSpecified(report) };

class AsSpecified implements Observer {
  readonly traces = ['start', 'promise', 'begin', 'enter', 'execute', 'choose', 'count', 'told', 'install'];
  #members: readonly string[] = [];
  #traceValidator = new TraceValidator(speculativePaxosSpecification([]));
  /** The specification's logs by hash, since trace events identify logs by their hashes. */
  readonly #logs = new Map<Hash, Log>();
  readonly #hashes = new Map<Log, Hash>();

  constructor(private readonly report: Report) {}

  /**
   * After a restart, sets the specification's model of the acceptor to the state recovered from disk. This is sound because anything that
   * the acceptor lost in a crash was never visible to other nodes.
   */
  recovered({ node }: Address, role: RecoveredRole): void {
    const { replicas, views } = this.#traceValidator.state;
    if (replicas[node] === undefined) return;
    const { place, history } = recoverState(role, { restore: ([head]) => placeOfLog(head as Uint8Array) });
    const known = this.#logOf(history.hashAt(history.first) as Hash);
    const log = this.#extend(known, history.from(history.first));
    replicas[node] = { promised: place.promised, view: place.view, log, known };
    // If this acceptor leads a view in which the leader orders the commands, it continues from its recovered log, so reset the view's
    // ordered log to that.
    const view = views[place.view];
    if (view?.order === 'leader' && this.#isLeader(node, place.view)) views[place.view] = { ...view, ordered: log };
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as SpeculativeEvent;
    switch (event.event) {
      case 'start':
        if (this.#members.length === 0) this.#start(event.members);
        return;
      case 'promise':
        return this.#checkStep(node, 'promise', { at: node, view: event.view });
      case 'begin': {
        const { view, order, by, from, commands } = event;
        return this.#checkStep(node, 'begin', { view, order, by, log: this.#extend(prefixOf(this.#replica(node).log, from), commands) });
      }
      case 'enter': {
        const log = this.#extend(prefixOf(this.#replica(node).log, event.from), event.commands);
        return this.#checkStep(node, 'enter', { at: node, view: event.view, log });
      }
      case 'execute':
        return this.#execute(node, event.view, event.command);
      case 'choose': {
        const { view, known } = this.#replica(node);
        const log = this.#extend(prefixOf(known, event.from), event.commands);
        if (!this.#isChosen(log)) this.#choose(node, view, log, this.#members);
        return this.#checkStep(node, 'learn', { at: node, log });
      }
      case 'count':
        for (const { node: of, hash } of event.same)
          if (hash === undefined || !this.#hasExecuted(of, event.view, this.#logOf(hash)))
            this.report(`${node} counts ${of} in view ${event.view} for a log that ${of} does not have there`);
        return;
      case 'told':
        // Check that a quorum has executed the log, unless the proposer needed only one reply. The replying acceptor then already knew the
        // command to be chosen, and may have truncated its slot.
        if (event.needs !== 'nobody else') this.#choose(node, event.view, this.#logOf(event.hash), event.by);
        return;
      case 'install':
        return this.#checkStep(node, 'learn', { at: node, log: this.#logOf(event.hash) });
    }
  }

  #start(members: readonly string[]): void {
    this.#members = members;
    this.#traceValidator = new TraceValidator(speculativePaxosSpecification(members));
    this.#registerHash(this.#replica(members[0] as string).log, EMPTY_LOG_HASH);
  }

  #execute(node: string, view: number, command: Command): void {
    const { log } = this.#replica(node);
    this.#extend(log, [command]);
    const { order, ordered } = this.#traceValidator.state.views[view] as View;
    if (order === 'leader' && this.#isLeader(node, view) && ordered === log)
      this.#checkStep(node, 'order', { view, command: nameOf(command) });
    this.#checkStep(node, 'execute', { at: node, command: nameOf(command) });
  }

  /** Takes the specification's `choose` step, with the nodes in `by` that have reported having this log. */
  #choose(node: string, view: number, log: Log, by: readonly string[]): void {
    const matching = by.filter((at) => this.#hasExecuted(at, view, log));
    this.#checkStep(node, 'choose', { view, log, by: Object.fromEntries(matching.map((at) => [at, { view, log }])) });
  }

  #hasExecuted(at: string, view: number, log: Log): boolean {
    return this.#traceValidator.state.answers[view]?.[at]?.some((executed) => hasPrefix(executed, log)) === true;
  }

  #isChosen(log: Log): boolean {
    return this.#traceValidator.state.chosen.some((one) => hasPrefix(one, log));
  }

  #isLeader(node: string, view: number): boolean {
    return this.#members[view % this.#members.length] === node;
  }

  #replica(node: string): Replica {
    return this.#traceValidator.state.replicas[node] as Replica;
  }

  #logOf(hash: Hash): Log {
    return this.#logs.get(hash) as Log;
  }

  #extend(log: Log, commands: readonly Command[]): Log {
    let extended = log;
    for (const command of commands) {
      const next = append(extended, nameOf(command));
      if (!this.#hashes.has(next)) this.#registerHash(next, hashesFrom(this.#hashes.get(extended) as Hash, [command])[1] as Hash);
      extended = next;
    }
    return extended;
  }

  #registerHash(log: Log, hash: Hash): void {
    this.#hashes.set(log, hash);
    this.#logs.set(hash, log);
  }

  #checkStep<Kind extends keyof Steps>(node: string, action: Kind, step: Steps[Kind]): void {
    const violation = this.#traceValidator.take(action, step);
    if (violation !== undefined) this.report(`${node}: ${violation}`);
  }
}
