import { Subject, Subscription } from 'rxjs';
import type { RecoveredRole } from '../actor/actor.js';
import type { Address } from '../actor/address.js';
import type { Envelope } from '../actor/envelope.js';
import { isMessageEvent, type Tracing } from '../actor/tracer.js';
import type { Node } from '../api/node.js';
import type { Clocks, Crash, LogLevel, Observer } from '../consensus/simulation-observer-types.js';
import { digestBytes, digestText, extendDigest } from '../encoding/digest.js';
import { errorFrom } from '../errors.js';
import { ApplyError } from '../replication/apply-errors.js';
import type { StateMachine } from '../replication/state-machine.js';
import { unwrapManagedState } from '../replication/versioned-machine.js';
import type { ClosedGroupStatus } from '../status/closed-status.js';
import type { Disk } from '../storage/disk.js';
import type { Transport } from '../transport/transport.js';
import type { WallClock } from '../wiring/injection-tokens.js';
import { contentsOf } from './canonical-string.js';
import { LayeredValue } from './layered-value.js';
import { MachineClock, TRUE_RATE_PER_MILLE } from './machine-clock.js';
import type { ObserverDispatcher } from './observer-dispatcher.js';
import type { ReplicaRecorder } from './recording-machine.js';
import type { SeededRandom } from './seeded-random.js';
import type { SimulatedDisk } from './simulated-disk.js';
import type { SimulatedNetwork } from './simulated-network.js';
import type { Trace } from './trace.js';
import type { ChildScheduler, VirtualScheduler } from './virtual-scheduler.js';

/**
 * The simulated environment for one run of a node, from start to crash or stop: its scheduler, clock, network and disk. Only the disk
 * contents outlive that run.
 */
export interface NodeParts {
  readonly id: string;
  /** The incarnation number, starting at 1. */
  readonly incarnation: number;
  readonly scheduler: ChildScheduler;
  readonly random: SeededRandom;
  readonly wallClock: WallClock;
  readonly transport: Transport;
  readonly disk: Disk;
  /**
   * How much the node traces: every message (`messages`) if the simulation's trace has a listener, otherwise only the protocol steps that
   * the invariants check (`rules`).
   */
  readonly tracing: Tracing;
  /** The recorder to which the state machine reports the commands it executes. */
  readonly recorder: ReplicaRecorder;
  /** Registers a state machine, so that its state is compared with that of other replicas. Returns the machine. */
  watch<Machine extends SnapshotSource>(machine: Machine): Machine;
  /** Returns true while the simulation makes this node reject callers, as if its queue were full. */
  isFull(): boolean;
  /**
   * Receives this node's reports for the invariant checkers: the state that its actors recover, the messages they receive, and its log
   * lines.
   */
  readonly observer: Pick<Required<Observer>, 'recovered' | 'received' | 'logged'>;
}

/** A machine whose state can be compared. Replicas that executed the same commands must produce the same bytes, in the same chunks. */
export type SnapshotSource = Pick<StateMachine, 'snapshot'>;

/** Builds a node from its parts, without starting it. */
export type NodeFactory = (parts: NodeParts) => Node;

interface Incarnation {
  readonly node: Node;
  readonly scheduler: ChildScheduler;
  readonly subscriptions: Subscription;
  /** Follows the node's state, because building its status at every poll would cost more than the simulation. */
  state: 'starting' | 'running' | 'ended';
}

/** A summary of a replica's state: the number of commands executed, and a digest. */
export interface ReplicaState {
  readonly count: number;
  readonly digest: number;
}

const EMPTY_STATE: ReplicaState = { count: 0, digest: 0 };

/** The wall-clock time at which simulations start, 2024-01-01, in ms. */
const START_WALL_CLOCK_MS = 1_704_067_200_000;

/** A simulated machine, with its disk, clock and network address. It runs the successive incarnations of one node. */
export class Host {
  /** Clock skew: how far this machine's clock is ahead, in ms. Setting it makes the clock jump. */
  clockOffset: number;
  /** The total time in ms for which this machine was suspended. Its wall clock includes that time, and its monotonic clock does not. */
  suspendedMs = 0;
  /** True if the node rejects callers, as if its queue were full. */
  full = false;
  /** The number of commands that this node's replica has executed, and their digest. Reset at each restart. */
  replica = EMPTY_STATE;
  #machine: SnapshotSource | undefined;
  /** The number of messages that actors handled in previous incarnations. */
  #handled = 0;
  readonly #ended = new Subject<void>();
  readonly #clock: MachineClock;
  /** The clock rate that the latest active call to `drift` has set for this machine. */
  readonly #rate = new LayeredValue(TRUE_RATE_PER_MILLE);
  #bootCount = 0;
  #incarnation: Incarnation | undefined;

  constructor(
    readonly id: string,
    readonly disk: SimulatedDisk,
    private readonly create: NodeFactory,
    private readonly scheduler: VirtualScheduler,
    private readonly network: SimulatedNetwork,
    private readonly random: SeededRandom,
    private readonly observers: ObserverDispatcher,
    private readonly trace: Trace,
    private readonly onFailure: (error: Error) => void,
  ) {
    this.clockOffset = random.between(-2000, 2000);
    this.#clock = new MachineClock(scheduler);
  }

  /** The current readings of this machine's monotonic and wall clocks, including the CPU time that its process is spending. */
  get clocks(): Clocks {
    const busyMicros = Math.round(1000 * (this.#incarnation?.scheduler.busyMs ?? 0));
    const steady = this.#clock.microsAt(this.scheduler.micros + busyMicros) / 1000;
    const { suspendedMs } = this;
    return { steady, day: START_WALL_CLOCK_MS + Math.floor(steady) + this.clockOffset + suspendedMs, suspendedMs };
  }

  get up(): boolean {
    return this.#incarnation !== undefined;
  }

  get paused(): boolean {
    return this.#incarnation?.scheduler.paused === true;
  }

  /** The node's current incarnation, or undefined while the node is down. */
  get node(): Node | undefined {
    return this.#incarnation?.node;
  }

  /** The number of messages that actors on this machine have handled, over all incarnations. */
  get handled(): number {
    return this.#handled + (this.node?.status().handled ?? 0);
  }

  /** True if the node has completed its startup, and has not stopped. */
  get running(): boolean {
    return this.#incarnation?.state === 'running';
  }

  /** How far the node has executed its group's log. Undefined if it has no role that executes the log. */
  get applied(): number | undefined {
    const [group] = Object.values<ClosedGroupStatus>(this.node?.status().groups ?? {});
    return group?.applied;
  }

  /** Returns a digest of the watched state machine's state. */
  stateDigest(): number {
    const machine = this.#machine;
    if (machine === undefined) return 0;
    if (unwrapManagedState(machine) !== undefined) return digestText(contentsOf(machine));
    let digest = 0;
    for (const chunk of machine.snapshot()) digest = extendDigest(digest, digestBytes(chunk));
    return digest;
  }

  /** Emits when an incarnation ends, by a crash or a failure. */
  readonly ended$ = this.#ended.asObservable();

  /** Starts a new incarnation of the node, unless one is running. */
  boot(): void {
    if (this.#incarnation !== undefined) return;
    const incarnation = ++this.#bootCount;
    const { id, observers } = this;
    const random = this.random.split(`life ${incarnation}`);
    const scheduler = this.scheduler.child(random.below(1_000_000), this.#clock);
    this.trace.record('boot', id, undefined, undefined, { life: incarnation });
    this.replica = EMPTY_STATE;
    this.#machine = undefined;
    observers.booted(id, incarnation);
    const node = this.create({
      id,
      incarnation,
      scheduler,
      random,
      wallClock: { now: () => this.clocks.day },
      transport: this.network.transport(id, scheduler),
      disk: this.disk.mount(scheduler),
      tracing: this.trace.sink === undefined ? 'rules' : 'messages',
      recorder: this.#recorder(incarnation, scheduler),
      watch: (machine) => {
        this.#machine = machine;
        return machine;
      },
      isFull: () => this.full,
      observer: this.#observer(scheduler),
    });
    const subscriptions = new Subscription();
    const current: Incarnation = { node, scheduler, subscriptions, state: 'starting' };
    this.#incarnation = current;
    const fail = (error: unknown): void => this.#fail(scheduler, errorFrom(error));
    subscriptions.add(
      node.trace$.subscribe((event) => {
        if (isMessageEvent(event)) return this.trace.emitNodeEvent(event);
        this.trace.record(event.event, id, undefined, undefined, event);
        observers.traced(id, event);
        // No injected fault makes a replica diverge, so its repair would hide a bug.
        if (event.event === 'outvoted') scheduler.schedule(() => fail(new ApplyError('ANSWERED_ALONE', String(event.reason))));
      }),
    );
    const ended = (): void => {
      current.state = 'ended';
    };
    const started = (): void => {
      if (current.state === 'starting') current.state = 'running';
    };
    subscriptions.add(node.failure$.subscribe({ next: fail, complete: ended }));
    subscriptions.add(node.start$().subscribe({ error: fail, complete: started }));
  }

  /** Crashes the node immediately. */
  crash(how: Crash): void {
    if (this.#incarnation === undefined) return;
    this.trace.record('crash', this.id, how, undefined, { how });
    this.observers.crashed(this.id, how);
    this.#endIncarnation();
    this.disk.crash(how);
  }

  /**
   * Crashes the node at the `n`th upcoming crash point, and returns a function that cancels the crash. Crash points are: before a frame is
   * sent, before and after a disk operation starts, after one completes but before the node is notified, and before an effect of an
   * `interruptible` actor. Code that is still running in the node after the crash has no effect.
   */
  crashAfter(n: number, how: Crash): () => void {
    const scheduler = this.#incarnation?.scheduler;
    scheduler?.dieAfter(n, () => this.crash(how));
    return () => scheduler?.dieAfter(0, () => {});
  }

  /**
   * Runs this machine's clock and timers at `rate` ticks per 1000 true ticks, overriding earlier rates, until the returned function is
   * called.
   */
  drift(rate: number): () => void {
    const remove = this.#rate.add(() => rate);
    this.#setRate();
    return () => {
      remove();
      this.#setRate();
    };
  }

  /** Pauses the node for `ms`, without its noticing. */
  pause(ms: number): void {
    this.trace.record('pause', this.id, undefined, undefined, { ms });
    this.#incarnation?.scheduler.pause(ms);
  }

  #fail(scheduler: ChildScheduler, error: Error): void {
    if (this.#incarnation?.scheduler !== scheduler) return;
    this.trace.record('failure', this.id, undefined, digestText(error.message), { reason: error.message });
    this.#endIncarnation();
    this.disk.crash('kill');
    this.onFailure(error);
  }

  #endIncarnation(): void {
    const incarnation = this.#incarnation;
    this.#incarnation = undefined;
    this.#handled += incarnation?.node.status().handled ?? 0;
    // Kill the scheduler first, because unsubscribing may schedule work in the dead node, which must never run.
    incarnation?.scheduler.kill();
    incarnation?.subscriptions.unsubscribe();
    this.trace.discardUnsent(this.id);
    this.#ended.next();
  }

  #setRate(): void {
    const rate = this.#rate.value;
    if (rate === this.#clock.rate) return;
    this.trace.record('clock rate', this.id, undefined, rate, { rate });
    if (this.#incarnation !== undefined) this.#incarnation.scheduler.setRate(rate);
    else this.#clock.rate = rate;
  }

  // Creates the observer for one incarnation of the node. It ignores reports after a crash, because the crashed node's code keeps running
  // until the current call returns.

  #observer(process: ChildScheduler): NodeParts['observer'] {
    const { observers } = this;
    return {
      recovered: (actor: Address, recovered: RecoveredRole, generation?: string) => {
        if (process.alive) observers.recovered(actor, recovered, generation);
      },
      received: (envelope: Envelope) => {
        if (process.alive) observers.received(envelope);
      },
      logged: (node: string, level: LogLevel, message: string, details?: object) => {
        if (process.alive) observers.logged(node, level, message, details);
      },
    };
  }

  #recorder(incarnation: number, process: ChildScheduler): ReplicaRecorder {
    const { id: node, observers, trace } = this;
    return {
      applied: ({ index: slot, time }, op, position, digest) => {
        if (!process.alive) return;
        this.replica = { count: position + 1, digest };
        trace.mix('apply', node, undefined, digest);
        observers.applied({ node, incarnation, slot, time, op, position, digest });
      },
      restored: (ops, digest) => {
        if (!process.alive) return;
        this.replica = { count: ops.length, digest };
        trace.mix('restore', node, undefined, digest);
        observers.restored({ node, incarnation, ops, digest });
      },
    };
  }
}
