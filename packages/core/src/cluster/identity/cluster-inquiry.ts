import {
  catchError,
  concat,
  defer,
  EMPTY,
  exhaustMap,
  filter,
  ignoreElements,
  map,
  merge,
  type Observable,
  type SchedulerLike,
  startWith,
  take,
  tap,
  timer,
} from 'rxjs';
import { ConfigurationError, SynodError } from '../../errors.js';
import type { Transport } from '../../transport/transport.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import type { JoinReply } from '../directory/fetch-initial-topology.js';
import { StartupChannel } from '../directory/startup-channel.js';
import type { TopologyResponse } from '../messages/directory.js';
import { type ClusterIdHeader, clusterIdHeaderIn, decodeClusterIdHeader } from './cluster-id-header.js';
import type { RollCall } from './roll-call.js';

/** Time in ms for which an inquiry listens for calls. It is twice the max delay after which the transports reconnect to a lost peer. */
export const INQUIRY_MS = 2_000;
/** Interval in ms between requests during `INQUIRY_MS`, and afterwards. */
const RETRY_INTERVAL_MS = 250;
const LATE_RETRY_INTERVAL_MS = 1_000;
/** Time in ms after a node's last call for which its reply is awaited. It is twice the max interval between heartbeats. */
const CALLER_TIMEOUT_MS = 10_000;

/** A node's description of its cluster. */
export interface ClusterReport extends JoinReply {
  /** Undefined if that cluster has not formed yet, or runs a release without cluster ids. */
  readonly clusterId: string | undefined;
  /** True if the node runs a release without cluster ids, which cannot show that it is empty. */
  readonly isLegacy: boolean;
}

export interface InquiryProgress {
  /** The latest reply of each node. */
  readonly reports: readonly ClusterReport[];
  /** True if no further reply or call is awaited. */
  readonly isComplete: boolean;
}

export interface InquiryComponents {
  readonly identity: Pick<NodeIdentity, 'self' | 'cluster'>;
  readonly transport: Transport;
  readonly scheduler: SchedulerLike;
}

/** The nodes to ask even if they do not call. */
export interface InquiryTargets {
  readonly nodes?: readonly string[];
  /** Addresses from the program, by the name of their option. An invalid one is an error. */
  readonly addresses?: Readonly<Record<string, readonly string[]>>;
  /** Addresses from the node's data. An invalid one is skipped, since it may be that of another transport. */
  readonly storedAddresses?: readonly string[];
  /** Tracks the nodes that must answer. */
  readonly rollCall?: RollCall | undefined;
  /** Emits when the roll call must begin again. */
  readonly restart$?: Observable<void>;
  /** False if the inquiry need not last `INQUIRY_MS`. */
  readonly listens?: boolean;
}

/**
 * Asks every node that this one can find which cluster it belongs to: the targets, the nodes that call, and the nodes to which the transport
 * connects. It uses the request of a joining node, which every release answers for any cluster of the same name.
 */
export class ClusterInquiry {
  readonly #channel: StartupChannel;
  readonly #nodes = new Set<string>();
  readonly #reports = new Map<string, ClusterReport>();
  /** The header and the time of each node's last frame, for `CALLER_TIMEOUT_MS`. */
  readonly #callers = new Map<string, { readonly header: ClusterIdHeader | undefined; readonly at: number }>();
  #listensUntil = Number.POSITIVE_INFINITY;

  constructor(
    private readonly components: InquiryComponents,
    private readonly targets: InquiryTargets,
  ) {
    this.#channel = new StartupChannel(components.identity, components.transport, {
      headerMessageFor: () => undefined,
      headerIn: clusterIdHeaderIn,
      checkHeader: (from, header) => void this.#onCall(from, header && decodeClusterIdHeader(header)),
    });
  }

  /**
   * Starts the transport, calls `conclude` after each reply and each retry, and emits its first result other than undefined. Fails with
   * `ConfigurationError` (`BAD_ADDRESS`).
   */
  until$<T>(conclude: (progress: InquiryProgress) => T | undefined): Observable<T> {
    const { transport, scheduler } = this.components;
    return merge(
      this.#channel.received$.pipe(filter(({ from, message }) => message.kind === 'topologyResponse' && this.#accept(from, message))),
      (this.targets.restart$ ?? EMPTY).pipe(
        tap(() => {
          this.targets.rollCall?.restart();
          this.#askAll();
        }),
      ),
      transport.status$.pipe(
        tap((status) => status.status === 'connected' && this.#add(status.node)),
        ignoreElements(),
      ),
      concat(
        defer(() => transport.start()).pipe(ignoreElements()),
        defer(() => this.#poll$()),
      ),
    ).pipe(
      map(() => ({
        reports: [...this.#reports.values()],
        isComplete: scheduler.now() >= this.#listensUntil && !this.#awaitsCaller && (this.targets.rollCall?.isComplete ?? true),
      })),
      map(conclude),
      filter((result) => result !== undefined),
      take(1),
    );
  }

  #poll$(): Observable<unknown> {
    const { nodes = [], addresses = {}, storedAddresses = [], listens = true } = this.targets;
    this.#listensUntil = this.components.scheduler.now() + (listens ? INQUIRY_MS : 0);
    for (const node of nodes) this.#nodes.add(node);
    return merge(
      ...Object.entries(addresses).flatMap(([option, all]) => all.map((at) => this.#probe$(at, option))),
      ...storedAddresses.map((at) => this.#probe$(at)),
      this.#attempts$.pipe(tap(() => this.#askAll())),
    );
  }

  get #attempts$(): Observable<unknown> {
    const every$ = (ms: number) => timer(ms, ms, this.components.scheduler);
    // One attempt more than fits, because a timer may fire early.
    return concat(every$(RETRY_INTERVAL_MS).pipe(take(INQUIRY_MS / RETRY_INTERVAL_MS + 1)), every$(LATE_RETRY_INTERVAL_MS)).pipe(
      startWith(0),
    );
  }

  /** Records a reply, unless it belongs to another round. */
  #accept(by: string, response: TopologyResponse): boolean {
    const { rollCall } = this.targets;
    const { data } = response;
    if (data !== undefined && data.round !== rollCall?.round) return false;
    const header = this.#callers.get(by)?.header;
    const isLegacy = header === undefined && data === undefined;
    this.#reports.set(by, { ...response, by, clusterId: header?.identity || undefined, isLegacy });
    if (rollCall?.record(by, data?.generation ?? header?.more?.generation ?? '')) this.#askAll();
    return true;
  }

  #onCall(from: string, header: ClusterIdHeader | undefined): void {
    if (!this.#callers.has(from)) this.#ask(from);
    this.#callers.set(from, { header, at: this.components.scheduler.now() });
  }

  /** True if a node of a formed cluster is calling, and has not described that cluster yet. */
  get #awaitsCaller(): boolean {
    return [...this.#callers].some(([node, { header }]) => header?.identity && this.#reports.get(node)?.clusterId === undefined);
  }

  /** Probes `at` until a node answers there, and asks that node. */
  #probe$(at: string, option?: string): Observable<never> {
    const { identity, transport } = this.components;
    const probe$ = defer(() => transport.identify?.(at) ?? EMPTY).pipe(
      catchError((error) => {
        if (!(option !== undefined && error instanceof SynodError && error.code === 'BAD_ADDRESS')) return EMPTY;
        throw new ConfigurationError('BAD_ADDRESS', `${option}: ${error.message}`, { cause: error });
      }),
    );
    return this.#attempts$.pipe(
      exhaustMap(() => probe$),
      take(1),
      tap((node) => {
        if (node !== identity.self) transport.reach?.(node, at);
        this.#add(node);
      }),
      ignoreElements(),
    );
  }

  #add(node: string): void {
    this.#nodes.add(node);
    this.#ask(node);
  }

  /** Also asks the nodes that have replied, since their data may change while this node waits. */
  #askAll(): void {
    const since = this.components.scheduler.now() - CALLER_TIMEOUT_MS;
    for (const [node, { at }] of this.#callers) if (at <= since) this.#callers.delete(node);
    for (const node of new Set([...this.#nodes, ...this.#callers.keys()])) this.#ask(node);
  }

  #ask(node: string): void {
    if (node !== this.components.identity.self) this.#channel.send(node, { kind: 'topologyRequest', round: this.targets.rollCall?.round });
  }
}
