import { defer, type Observable, ReplaySubject, type SchedulerLike, type Subscription, takeUntil, timer } from 'rxjs';
import type { ActorSystem } from '../actor/actor-system.js';
import { type Address, type AddressBook, EVERY_NODE } from '../actor/address.js';
import type { Envelope } from '../actor/envelope.js';
import type { Logger } from '../actor/logger.js';
import type { TracedEvent, Tracer } from '../actor/tracer.js';
import { reportingErrors, type ThreadPort } from '../api/thread-port.js';
import type { FailureDetectorHost } from '../cluster/failure-detector/failure-detector-host.js';
import type { ResendBuffer } from '../cluster/identity/resending-outbox.js';
import type { FrameRouter } from '../cluster/network/frame-router.js';
import { errorFrom, SynodError } from '../errors.js';
import { NO_USAGE, type ThreadUsage } from '../memory/memory-budget.js';
import { formatGroupNames } from '../operations/admin/admin-context.js';
import type { MetricsRegistry } from '../operations/monitoring/metrics-registry.js';
import type { ObservedGauges } from '../status/log-gauges.js';
import type { SavedStatesLocation } from '../storage/storage.js';
import type { FrameCodec } from '../transport/frame-codec.js';
import type { Transport } from '../transport/transport.js';
import { closingWith$ } from '../wiring/close-all.js';
import type { SuspendedTime, WallClock } from '../wiring/injection-tokens.js';
import { ForwardedReadTracker } from './forwarded-read-tracker.js';
import type { AdminRequest, FromThread, MetricSamples, RelayedEvent, ThreadLoad, ToThread, WorkerInit } from './messages.js';
import { pack, unpack } from './packed-buffers.js';
import { PendingAdminCalls } from './pending-admin-calls.js';
import { PortBatcher } from './port-batcher.js';
import { envelopeOf, errorOf, plainAddress, plainMessage } from './serialize.js';
import type { SharedJournal } from './shared-journal.js';
import { Watchdog } from './watchdog.js';
import { WorkerGaugeCache } from './worker-gauge-cache.js';
import { WorkerInbox } from './worker-inbox.js';
import { WorkerJournalWriter } from './worker-journal-writer.js';

/** The node's components that its worker threads interact with. */
export interface ThreadHost {
  readonly self: string;
  readonly system: ActorSystem;
  readonly addresses: AddressBook;
  /** Codec for frames to other nodes. */
  readonly codec: FrameCodec;
  /** Codec for frames between this node's threads, which carry no cluster-id header. */
  readonly inner: FrameCodec;
  readonly transport: Transport;
  readonly journal: SharedJournal;
  readonly counters: MetricsRegistry;
  readonly pulses: FailureDetectorHost;
  readonly traffic: Pick<FrameRouter, 'connectionLostAt'>;
  /**
   * The workers' frames that were sent before this node knew its cluster id. Peers may have rejected them, so they are resent once it is
   * known.
   */
  readonly first: ResendBuffer<OutboundFrame>;
  readonly tracer: Tracer;
  readonly logger: Logger;
  readonly wallClock: WallClock;
  readonly suspendedTime?: SuspendedTime | undefined;
}

export interface OutboundFrame {
  readonly to: string;
  readonly frame: Uint8Array;
}

/** Adds this node's cluster-id header to a frame, and sends it. */
export const sendFrame = (
  { codec, transport, counters }: Pick<ThreadHost, 'codec' | 'transport' | 'counters'>,
  { to, frame }: OutboundFrame,
): void => {
  const withHeader = codec.withClusterIdHeader(to, frame);
  if (!(to === EVERY_NODE ? transport.broadcast?.(withHeader) : transport.send(to, withHeader))) counters.count('frames.dropped');
};

/** A delay in ms that makes the node's scheduler defer work to the next event-loop iteration, after all readable sockets have been read. */
const NEXT_ITERATION_DELAY_MS = 0.001;
/** Max time in ms that a stopping node waits for a blocked thread, and separately for a thread's teardown. */
const CLOSE_TIMEOUT_MS = 10_000;

/** The main thread's handle to a worker thread that runs some of this node's groups. */
export class WorkerHandle {
  readonly #portBatcher: PortBatcher<ToThread>;
  readonly #subscription: Subscription;
  readonly #inbox = new WorkerInbox();
  readonly #gauges = new WorkerGaugeCache((actor) => this.#portBatcher.add('compute', plainAddress(actor)));
  readonly #requests: PendingAdminCalls;
  readonly #reads: ForwardedReadTracker;
  readonly #watchdog: Watchdog | undefined;
  readonly #watched = new Set<string>();
  readonly #closed$ = new ReplaySubject<never>();
  #node: ThreadHost | undefined;
  #writer: WorkerJournalWriter | undefined;
  #savedStates: SavedStatesLocation | undefined;
  #groups: readonly string[] = [];
  #needsClose = false;
  #hasEnded = false;
  load: ThreadLoad = { handled: 0, queued: 0, isShort: false, memory: NO_USAGE };

  /**
   * The node fails if the worker is blocked for longer than `timeoutMs`. `onLoaded` receives the names of the groups that the worker has
   * loaded, and `onReady` is called once its actors have read their persisted data.
   */
  constructor(
    private readonly port: ThreadPort,
    private readonly scheduler: SchedulerLike,
    timeoutMs: number | undefined,
    private readonly onLoaded: (groups: readonly string[]) => void,
    private readonly onReady: () => void,
    private readonly onFailure: (error: Error) => void,
  ) {
    this.#portBatcher = new PortBatcher(
      reportingErrors(port, onFailure),
      scheduler,
      NEXT_ITERATION_DELAY_MS,
      (next, transferList) => this.#completeBatch(next, transferList),
      true,
    );
    this.#reads = new ForwardedReadTracker(scheduler, ({ from }, message) =>
      this.#node?.system.deliverLocal({ from, to: this.#node.addresses.of(from.node, from.group, 'client'), message }),
    );
    this.#requests = new PendingAdminCalls(scheduler, (request) => this.#portBatcher.add('questions', request));
    if (timeoutMs !== undefined)
      this.#watchdog = new Watchdog(scheduler, timeoutMs, {
        ping: () => void this.#portBatcher.next,
        stalled: () => this.#abandonStopIfHung(),
        expired: (ms) => onFailure(new SynodError('THREAD_HUNG', `${this.#name} has been blocked for ${ms / 1000} s. ${HUNG_REMEDY}`)),
      });
    this.#subscription = port.messages$.subscribe({
      next: (message) => this.#onMessage(message as FromThread),
      error: (error) => {
        this.#closed$.complete();
        onFailure(errorFrom(error));
      },
    });
  }

  get checkpointBytes(): number {
    return this.#writer?.checkpointBytes ?? 0;
  }

  initialize(node: ThreadHost, workerInit: WorkerInit, savedStates?: SavedStatesLocation): void {
    this.#node = node;
    this.#savedStates = savedStates;
    this.#groups = [...workerInit.groups.keys()];
    this.#writer = new WorkerJournalWriter(node.journal, this.#portBatcher, this.onFailure);
    this.#portBatcher.next.begin = workerInit;
    const recovered = [...workerInit.roles.values()].flatMap(({ checkpoint = [], records }) => [...checkpoint, ...records]);
    for (const buffer of new Set(recovered.map((bytes) => bytes.buffer))) this.#portBatcher.addTransferable(buffer);
    this.sendLiveness();
  }

  /** Starts the worker's actors. The watchdog starts only here, because loading the module and the data may take arbitrarily long. */
  run(): void {
    this.#portBatcher.next.run = true;
    this.#watchdog?.start();
  }

  /** Sends a message from a role in the main thread to a role in the worker. */
  send(envelope: Envelope): void {
    const isEncodable = this.#node?.inner.canEncode(envelope);
    this.#inbox.addLocal(isEncodable ? envelope : undefined);
    if (isEncodable) void this.#portBatcher.next;
    else this.#portBatcher.add('local', plainMessage(this.#reads.prepareForWorker(envelope)));
  }

  /** Forwards an encoded message from another node to a role in the worker. */
  forwardRemote(from: string, message: Uint8Array): void {
    // While the worker is unresponsive, queue a copy of the message: the original is a view that would keep its whole network frame in
    // memory.
    if (this.#inbox.addRemote(from, this.isStalled ? new Uint8Array(message) : message)) void this.#portBatcher.next;
    else this.#node?.counters.count('messages.dropped');
  }

  get isFull(): boolean {
    return this.#inbox.isFull;
  }

  get isStalled(): boolean {
    return this.#watchdog?.isStalled ?? false;
  }

  gauges(actor: Address): ObservedGauges {
    const gauges = this.#gauges.of(actor);
    return this.isStalled ? { ...gauges, stalled: `${this.#name} is blocked` } : gauges;
  }

  /** Sends the worker the current liveness of other nodes, and this node's lag and free disk space. */
  sendLiveness(): void {
    if (this.#node === undefined) return;
    const { self, pulses, journal, traffic } = this.#node;
    const nodes = [...this.#watched];
    this.#portBatcher.next.surroundings = {
      lag: pulses.lag,
      busySince: pulses.busySince,
      lostAt: new Map(nodes.map((node) => [node, traffic.connectionLostAt(node)])),
      pulses: new Map(nodes.map((node) => [node, pulses.rawHeartbeatOf(node)])),
      slowSyncMs: new Map([self, ...nodes].map((node) => [node, pulses.slowSyncMsOf(node)])),
      freeBytes: journal.freeBytes,
    };
  }

  /** Sends the worker the memory of the node's other threads, which counts against the same budget. */
  sendMemoryUsage(otherThreads: ThreadUsage): void {
    if (this.#node !== undefined && !this.#hasEnded) this.#portBatcher.next.otherThreads = otherThreads;
  }

  adminCall$(what: AdminRequest['what'], options: object): Observable<unknown> {
    return defer(() => this.#requests.ask$(what, options));
  }

  /** Lets the thread tear down its actors and services, then terminates it. */
  end(): ReturnType<ThreadPort['close']> {
    this.#hasEnded = true;
    this.#watchdog?.stop();
    this.#requests.close();
    this.#reads.close();
    const terminate = (): ReturnType<ThreadPort['close']> => {
      this.#subscription.unsubscribe();
      return this.port.close();
    };
    if (!this.#needsClose || this.#watchdog?.isHungFor(CLOSE_TIMEOUT_MS)) return terminate();
    this.port.post({ close: true } satisfies ToThread, []);
    return closingWith$(this.#closed$.pipe(takeUntil(timer(CLOSE_TIMEOUT_MS, this.scheduler))), defer(terminate));
  }

  get #name(): string {
    return this.#groups.length === 0 ? 'a worker thread' : `the worker thread of ${formatGroupNames(this.#groups)}`;
  }

  #abandonStopIfHung(): void {
    if (!this.#watchdog?.isHungFor(CLOSE_TIMEOUT_MS) || !this.#requests.isLeaving) return;
    this.#node?.logger.warn(`${this.#name} is blocked, so the node stops without its final snapshots`);
    this.#requests.abandonLeave();
  }

  #completeBatch(next: { -readonly [Field in keyof ToThread]?: ToThread[Field] }, transferList: ArrayBufferLike[]): void {
    const node = this.#node;
    if (node === undefined) return;
    const offset = offsetOf(node.wallClock);
    if (offset !== 0) next.clockOffset = offset;
    if (node.suspendedTime !== undefined) next.suspendedMs = node.suspendedTime.totalMs();
    const frames = this.#inbox.drain(node.self, node.inner);
    if (frames.length === 0) return;
    next.frames = pack(frames);
    transferList.push(next.frames.bytes.buffer);
  }

  #onMessage(message: FromThread): void {
    const { groups, isReady, heard = 0, failure, answers = [] } = message;
    if (message.isClosed) return failure === undefined ? this.#closed$.complete() : this.#closed$.error(errorOf(failure));
    const node = this.#node;
    // Keep forwarding log lines during shutdown, because deactivation handlers may log.
    if (this.#hasEnded) {
      for (const each of message.relayed ?? []) if (each.kind === 'log') node?.logger[each.level](each.message, each.details);
      return;
    }
    this.#watchdog?.reset(message.isInBulkWork === true);
    if (message.needsClose) this.#needsClose = true;
    if (heard > 0) this.#portBatcher.onAck();
    if (failure !== undefined) return this.onFailure(errorOf(failure));
    if (groups !== undefined) this.onLoaded(groups);
    if (node === undefined) return;
    // Publish the worker's trace events before its writes and messages, so that each event is traced before its effects are visible.
    this.#applyReports(message, node);
    this.#writer?.write(message);
    this.#deliver(message, node);
    // The cast is safe: a worker sends parts only if the storage encrypts, which is synchronous in the main thread.
    for (const part of message.plainParts ?? []) this.#portBatcher.add('encryptedParts', this.#savedStates?.encrypt(...part) as Uint8Array);
    for (const answer of answers) this.#requests.settle(answer);
    if (isReady) this.onReady();
  }

  /**
   * Forwards a worker's outgoing messages without waiting for the disk. That is safe because the worker held each message until the records
   * it depends on were durable; records that arrive in the same batch were written later.
   */
  #deliver({ frames, local = [] }: FromThread, node: ThreadHost): void {
    const { self, inner, system, addresses, counters, first } = node;
    for (const [i, frame] of (frames === undefined ? [] : unpack(frames.bytes)).entries()) {
      const to = frames?.to[i] as string;
      if (to === self)
        inner.decode(
          frame,
          (envelope) => system.deliverLocal(envelope),
          () => counters.count('messages.dropped'),
        );
      else {
        const sent = { to, frame };
        first.record(sent);
        sendFrame(node, sent);
      }
    }
    for (const each of local) {
      const envelope = this.#reads.restoreFromWorker(envelopeOf(addresses, each));
      if (envelope !== undefined) system.deliverLocal(envelope);
    }
  }

  #applyReports(
    { relayed = [], gauges = [], computed = [], measured = [], watched = [], isBusy, load }: FromThread,
    node: ThreadHost,
  ): void {
    for (const each of relayed) this.#relayEvent(each, node);
    for (const update of gauges) this.#gauges.update(node.addresses.of(...update.actor), update);
    for (const { actor, results } of computed) this.#gauges.setResults(node.addresses.of(...actor), results);
    for (const each of measured) recordSamples(each, node.counters);
    if (isBusy) node.pulses.requestFastDetection();
    if (load !== undefined && load.handled !== this.load.handled) this.#gauges.invalidate();
    if (load !== undefined) this.load = load;
    if (watched.length === 0) return;
    for (const each of watched) this.#watched.add(each);
    this.sendLiveness();
  }

  #relayEvent(event: RelayedEvent, { system, addresses, tracer, logger }: ThreadHost): void {
    if (event.kind === 'notice') system.publishNotice(addresses.of(...event.from), event.notice);
    else if (event.kind === 'trace') tracer.relay(event.event as TracedEvent);
    else logger[event.level](event.message, event.details);
  }
}

const HUNG_REMEDY = 'Look for a command or read that never returns. If it is only slow, raise "timeout" of threads(…)';

/**
 * Returns how far `clock` is ahead of `Date.now()`, in ms. Reads `Date.now()` before and after, so that the system clock gives exactly 0
 * even if it ticks in between.
 */
const offsetOf = (clock: WallClock): number => {
  const [before, now, after] = [Date.now(), clock.now(), Date.now()];
  return before <= now && now <= after ? 0 : now - after;
};

const recordSamples = ({ group, plugin, kind, name, values }: MetricSamples, counters: MetricsRegistry): void => {
  const owner = group === undefined ? counters.node : counters.meterFor(group);
  const meter = (plugin === undefined ? undefined : owner.ofPlugin?.(plugin)) ?? owner;
  for (const value of values) meter[kind](name, value);
};
