import type { StateMachine, StateMachineCodecs } from '@synod/core';
import {
  type ActorContext,
  type Address,
  CommandExecutor,
  type Effects,
  type NextStatePart,
  type Role,
  type StatePart,
  StateTransfers,
} from '@synod/core/consensus';
import { ExecutionDigests, isReplicatedValue, tracesAt } from '@synod/core/internal';
import { sizeOfPayloads } from '../command.js';
import type { LearnerGauges } from '../gauges.js';
import { covers, isWithin, ownerOf } from '../instance-numbering.js';
import type {
  DecisionsAfterSnapshotResponse,
  EPaxosMessage,
  LearnDecision,
  LearnerMessage,
  LocalRead,
  ReadWithDependencies,
  SendSnapshot,
} from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { CommandGraph, type Execute } from './command-graph.js';
import { headOf, restore, snapshotOf } from './snapshot.js';

/**
 * The EPaxos learner. It executes decided commands, with interfering ones in the same order on every node, and answers its node's callers.
 */
export class Learner implements Role<LearnerMessage> {
  readonly #graph: CommandGraph;
  readonly #executor: CommandExecutor;
  readonly #transfers: StateTransfers;
  readonly #digests: ExecutionDigests;
  readonly #isValue: boolean;
  /** Reads that are waiting for their dependencies to be executed. */
  readonly #reads = new Set<ReadWithDependencies>();
  readonly #self: number;
  /** Number of instances executed since the last snapshot started. */
  #instancesSinceSnapshot = 0;
  /** Total size in bytes of the commands executed since the last snapshot started. */
  #bytesSinceSnapshot = 0;
  /** The instances covered by the snapshot that is being written, as one count per member. Undefined if none is being written. */
  #saving: readonly number[] | undefined;
  /** True if a snapshot was requested while one was already being written, so that another must start when that write finishes. */
  #saveAgain = false;
  /**
   * True while the node is stopping. The learner then executes and installs nothing, so that its state stays equal to its final snapshot.
   */
  #isFrozen = false;

  /**
   * `hasKeys` is true if the application declares which keys its commands touch, so that replicas may execute unrelated commands in
   * different orders.
   */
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
    this.#executor = new CommandExecutor(machine, codecs, 'instance');
    this.#transfers = new StateTransfers(context, effects, options.retry);
    this.#self = members.indexOf(context.self.node);
    const { checkpoint } = context.recovered;
    if (checkpoint !== undefined) restore(this.#graph, this.#executor, checkpoint);
  }

  start(): void {
    this.#gauges.saving = true;
    this.#reportSnapshotSaved(this.#graph.executed.slice());
    this.#reportFormat();
    this.#updateGauges();
  }

  learn({ instance, command, dependencies }: LearnDecision): void {
    if (this.#isFrozen) return;
    this.#graph.addDecision(instance, { command, dependencies }, this.#execute);
    this.#answerReads();
    if (this.#instancesSinceSnapshot >= this.options.snapshot || this.#bytesSinceSnapshot >= this.options.logBytes) this.#saveSnapshot();
    this.#updateGauges();
  }

  read(message: ReadWithDependencies): void {
    this.#reads.add(message);
    const [oldest] = this.#reads;
    // If more reads wait here than a node may have pending calls, the oldest one's caller must have timed out, so drop that read.
    if (this.#reads.size > this.options.callers && oldest !== undefined) this.#reads.delete(oldest);
    this.#answerReads();
  }

  look({ call }: LocalRead): void {
    this.effects.send(this.context.address('client'), { kind: 'settled', call, answer: this.#executor.query(call.payload) });
  }

  /** Starts a snapshot transfer to a node that lacks instances that this node has discarded. */
  help({ node }: SendSnapshot): void {
    this.#transfers.sendSnapshot(this.context.address('learner', node), () => snapshotOf(this.#graph, this.#executor));
  }

  nextPart(message: NextStatePart, from: Address): void {
    this.#transfers.sendNextPart(message, from);
  }

  part(message: StatePart, from: Address): void {
    const chunks = this.#transfers.receivePart(message, from);
    const [head] = chunks ?? [];
    if (chunks === undefined || head === undefined) return;
    this.effects.send(this.context.address('acceptor'), { kind: 'recall', state: chunks, executed: headOf(head).executed });
  }

  /**
   * Installs another node's snapshot, and re-executes on top of it the instances that this node had executed but the snapshot lacks. That
   * is safe: they cannot interfere with instances that only the snapshot has, since one of two interfering commands waits for the other. A
   * node can therefore catch up under any load, without waiting for a snapshot that includes its whole state.
   */
  recalled({ state, decisions }: DecisionsAfterSnapshotResponse): void {
    if (this.#isFrozen) return;
    const { executed, beyond } = headOf(state[0] as Uint8Array);
    // Ignore the snapshot if this node has caught up in the meantime.
    if (covers(this.#graph.executed, executed)) return;
    const known = new Set([...beyond, ...decisions.keys()]);
    // The node's state must never regress. If the snapshot lacks an executed instance whose decision was discarded, that instance cannot be
    // re-executed, so wait for a later snapshot.
    for (const instance of this.#graph.executedBeyond(executed)) if (!isWithin(instance, executed) && !known.has(instance)) return;
    restore(this.#graph, this.#executor, state);
    this.#reportFormat();
    if (this.context.tracing) this.effects.trace({ event: 'install', executed });
    this.effects.send(this.context.address('leader'), { kind: 'skipped', executed, beyond });
    this.#graph.resume(this.#execute, decisions);
    this.#answerReads();
    this.#saveSnapshot();
    this.#updateGauges();
  }

  /** Handles the notification that the snapshot is durable. */
  checkpointed(): void {
    const saved = this.#saving ?? [];
    this.#reportSnapshotSaved(saved);
    this.#digests.compact((instance) => isWithin(instance, saved));
    this.#saving = undefined;
    if (this.#saveAgain) this.#saveSnapshot();
    else if (this.#isFrozen) this.#gauges.saving = false;
  }

  /**
   * Writes a final snapshot on graceful shutdown, so that the next start replays no commands, which changed application code might run
   * differently.
   */
  'synod:nodeStopping'(): void {
    this.#isFrozen = true;
    if (this.#instancesSinceSnapshot > 0) this.#saveSnapshot();
    this.#gauges.saving = this.#saving !== undefined;
  }

  digestTimer(): void {
    this.#digests.onIdleTimer();
  }

  digestsSynced(): void {}

  readonly #execute: Execute = (instance, command, cycleSize) => {
    this.#instancesSinceSnapshot++;
    this.#bytesSinceSnapshot += sizeOfPayloads(command);
    if (tracesAt(this.context, instance)) this.effects.trace({ event: 'execute', instance, command, circle: cycleSize });
    if (command.type === 'upgrade') {
      this.#executor.upgrade(command.payloads);
      return this.#reportFormat();
    }
    const isOwn = ownerOf(instance, this.#graph.executed.length) === this.#self;
    if (command.type === 'no-op' || (command.type === 'query' && !isOwn)) return;
    const { type, payloads, time } = command;
    const outcomes = this.#executor.run({ type: type === 'query' ? type : 'command', payloads }, { index: instance, time });
    const digest = type === 'command' ? this.#executor.digest : undefined;
    if (digest !== undefined) this.#digests.verifyOrRecord(instance, 0, digest, () => this.#executor.describe(payloads, instance));
    if (isOwn) this.effects.send(this.context.address('leader'), { kind: 'executed', instance, command, outcomes });
  };

  #answerReads(): void {
    for (const read of this.#reads) {
      const { command, dependencies } = read;
      if (!covers(this.#graph.executed, dependencies)) continue;
      this.#reads.delete(read);
      const outcomes = command.payloads.map((payload) => this.#executor.query(payload));
      this.effects.send(this.context.address('leader'), { kind: 'answered', command, outcomes });
    }
  }

  #saveSnapshot(): void {
    this.#saveAgain = this.#saving !== undefined;
    if (this.#saveAgain) return;
    this.#instancesSinceSnapshot = 0;
    this.#bytesSinceSnapshot = 0;
    this.#saving = this.#graph.executed.slice();
    // Pass the snapshot as a lazy iterable, so that the state is captured only when the storage has space for it and starts writing.
    const state = { [Symbol.iterator]: () => this.#trackSaveProgress(snapshotOf(this.#graph, this.#executor)) };
    this.effects.checkpoint(state, { kind: 'checkpointed' });
  }

  *#trackSaveProgress(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
    const gauges = this.#gauges;
    for (const chunk of chunks) {
      gauges.saveProgress = Number(gauges.saveProgress ?? 0) + chunk.length;
      yield chunk;
    }
  }

  #reportSnapshotSaved(executed: readonly number[]): void {
    this.effects.send(this.context.address('acceptor'), { kind: 'saved', executed });
  }

  #reportFormat(): void {
    if (!this.#isValue) return;
    const { format, isUpgraded } = this.#executor;
    this.#gauges.valueFormat = format;
    if (isUpgraded) this.effects.send(this.context.address('acceptor'), { kind: 'upgraded', format });
  }

  #updateGauges(): void {
    this.#gauges.applied = this.#graph.count;
    this.#gauges.blocked = this.#graph.waiting;
  }

  get #gauges(): LearnerGauges {
    return this.context.gauges;
  }
}
