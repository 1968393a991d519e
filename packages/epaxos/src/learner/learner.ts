import type { StateMachine, StateMachineCodecs } from '@synod/core';
import {
  type ActorContext,
  type Address,
  CommandExecutor,
  type Effects,
  ExecutionDigests,
  isReplicatedValue,
  type NextStatePart,
  type Role,
  type StatePart,
  StateTransfers,
  tracesAt,
} from '@synod/core/consensus';
import { sizeOfPayloads } from '../command.js';
import { covers, isWithin, ownerOf } from '../instances.js';
import type { DecisionsResponse, EPaxosMessage, Learn, LearnerMessage, LocalRead, Read, SendSnapshot } from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { CommandGraph, type Execute } from './command-graph.js';
import { headOf, restore, snapshotOf } from './snapshot.js';

/**
 * The EPaxos learner. It executes decided commands, with interfering ones in the same order on every node, and answers its node's callers.
 */
export class Learner implements Role<LearnerMessage> {
  readonly #graph: CommandGraph;
  readonly #called: CommandExecutor;
  readonly #transfers: StateTransfers;
  readonly #digests: ExecutionDigests;
  readonly #isValue: boolean;
  /** Reads that are waiting for their dependencies to be executed. */
  readonly #reads = new Set<Read>();
  readonly #self: number;
  /** Number of instances executed since the last snapshot started, and the size of their commands in bytes. */
  #since = 0;
  #bytes = 0;
  /** The executed prefixes of the snapshot that is being written. */
  #saving: readonly number[] | undefined;
  /** True if another snapshot must be written as soon as the current one is done. */
  #saveAgain = false;
  /** True while the node is stopping. The state then stays equal to its final snapshot. */
  #isFrozen = false;

  /** `hasKeys` is true if some commands may be executed in either order. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    { members }: Placement,
    private readonly options: EPaxosOptions,
    machine: StateMachine,
    codecs: StateMachineCodecs,
    hasKeys = false,
  ) {
    this.#isValue = isReplicatedValue(machine);
    this.#digests = new ExecutionDigests(context, effects, { changedReplay: options.changedReplay, comparesWrites: !hasKeys });
    this.#graph = new CommandGraph(members.length);
    this.#called = new CommandExecutor(machine, codecs, 'instance');
    this.#transfers = new StateTransfers(context, effects, options.retry);
    this.#self = members.indexOf(context.self.node);
    const { checkpoint } = context.recovered;
    if (checkpoint !== undefined) restore(this.#graph, this.#called, checkpoint);
  }

  start(): void {
    this.context.gauges.saving = true;
    this.#tellSaved(this.#graph.executed.slice());
    this.#reportFormat();
    this.#show();
  }

  learn({ instance, command, dependencies }: Learn): void {
    if (this.#isFrozen) return;
    this.#graph.decided(instance, { command, dependencies }, this.#execute);
    this.#answer();
    if (this.#since >= this.options.snapshot || this.#bytes >= this.options.logBytes) this.#save();
    this.#show();
  }

  read(message: Read): void {
    this.#reads.add(message);
    const [oldest] = this.#reads;
    // Drop the oldest read, whose caller has timed out.
    if (this.#reads.size > this.options.callers && oldest !== undefined) this.#reads.delete(oldest);
    this.#answer();
  }

  look({ call }: LocalRead): void {
    this.effects.send(this.context.address('client'), { kind: 'settled', call, answer: this.#called.query(call.payload) });
  }

  /** Starts a snapshot transfer to a node that lacks instances that this node has discarded. */
  help({ node }: SendSnapshot): void {
    this.#transfers.help(this.context.address('learner', node), () => snapshotOf(this.#graph, this.#called));
  }

  nextPart(message: NextStatePart, from: Address): void {
    this.#transfers.nextPart(message, from);
  }

  part(message: StatePart, from: Address): void {
    const pieces = this.#transfers.part(message, from);
    const [head] = pieces ?? [];
    if (pieces === undefined || head === undefined) return;
    this.effects.send(this.context.address('acceptor'), { kind: 'recall', state: pieces, executed: headOf(head).executed });
  }

  /**
   * Installs another node's snapshot, and re-executes on top of it the instances that only this node had executed. These do not interfere
   * with any that only the other node executed, since one of two interfering commands waits for the other. A node can therefore catch up
   * under any load.
   */
  recalled({ state, decisions }: DecisionsResponse): void {
    if (this.#isFrozen) return;
    const { executed, beyond } = headOf(state[0] as Uint8Array);
    // This node has caught up in the meantime.
    if (covers(this.#graph.executed, executed)) return;
    const known = new Set([...beyond, ...decisions.keys()]);
    // Discarded instances cannot be re-executed, and a node's state must never regress. Wait for a later snapshot that includes them.
    for (const instance of this.#graph.executedBeyond(executed)) if (!isWithin(instance, executed) && !known.has(instance)) return;
    restore(this.#graph, this.#called, state);
    this.#reportFormat();
    if (this.context.tracing) this.effects.trace({ event: 'install', executed });
    this.effects.send(this.context.address('leader'), { kind: 'skipped', executed, beyond });
    this.#graph.goOn(this.#execute, decisions);
    this.#answer();
    this.#save();
    this.#show();
  }

  /** Handles the notification that the snapshot is durable. */
  checkpointed(): void {
    const saved = this.#saving ?? [];
    this.#tellSaved(saved);
    this.#digests.compact((instance) => isWithin(instance, saved));
    this.#saving = undefined;
    if (this.#saveAgain) this.#save();
    else if (this.#isFrozen) this.context.gauges.saving = false;
  }

  /** Writes a final snapshot on graceful shutdown, so that the next start, possibly of a different program, replays nothing. */
  saveState(): void {
    this.#isFrozen = true;
    if (this.#since > 0) this.#save();
    this.context.gauges.saving = this.#saving !== undefined;
  }

  digestTimer(): void {
    this.#digests.timer();
  }

  digestsSynced(): void {}

  readonly #execute: Execute = (instance, command, circle) => {
    this.#since++;
    this.#bytes += sizeOfPayloads(command);
    if (tracesAt(this.context, instance)) this.effects.trace({ event: 'execute', instance, command, circle });
    if (command.type === 'upgrade') {
      this.#called.upgrade();
      return this.#reportFormat();
    }
    const isOwn = ownerOf(instance, this.#graph.executed.length) === this.#self;
    if (command.type === 'no-op' || (command.type === 'query' && !isOwn)) return;
    const { type, payloads, time } = command;
    const outcomes = this.#called.run({ type: type === 'query' ? type : 'command', payloads }, { index: instance, time });
    const digest = type === 'command' ? this.#called.digest : undefined;
    if (digest !== undefined) this.#digests.executed(instance, 0, digest, () => this.#called.describe(payloads, instance));
    if (isOwn) this.effects.send(this.context.address('leader'), { kind: 'executed', instance, command, outcomes });
  };

  #answer(): void {
    for (const read of this.#reads) {
      const { command, dependencies } = read;
      if (!covers(this.#graph.executed, dependencies)) continue;
      this.#reads.delete(read);
      const outcomes = command.payloads.map((payload) => this.#called.query(payload));
      this.effects.send(this.context.address('leader'), { kind: 'answered', command, outcomes });
    }
  }

  #save(): void {
    this.#saveAgain = this.#saving !== undefined;
    if (this.#saveAgain) return;
    this.#since = 0;
    this.#bytes = 0;
    this.#saving = this.#graph.executed.slice();
    // The state is captured lazily, when the storage has space for the snapshot and starts writing it.
    const state = { [Symbol.iterator]: () => this.#metered(snapshotOf(this.#graph, this.#called)) };
    this.effects.checkpoint(state, { kind: 'checkpointed' });
  }

  *#metered(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
    const { gauges } = this.context;
    for (const piece of pieces) {
      gauges.saveProgress = Number(gauges.saveProgress ?? 0) + piece.length;
      yield piece;
    }
  }

  #tellSaved(executed: readonly number[]): void {
    this.effects.send(this.context.address('acceptor'), { kind: 'saved', executed });
  }

  #reportFormat(): void {
    if (!this.#isValue) return;
    this.context.gauges.valueFormat = this.#called.isUpgraded ? 8 : 7;
    if (this.#called.isUpgraded) this.effects.send(this.context.address('acceptor'), { kind: 'upgraded' });
  }

  #show(): void {
    this.context.gauges.applied = this.#graph.count;
    this.context.gauges.blocked = this.#graph.waiting;
  }
}
