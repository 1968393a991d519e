import { concat, defer, firstValueFrom, map, type Observable, of, takeUntil, throwIfEmpty, timer } from 'rxjs';
import { inSubscriberContext } from '../actor/async-context.js';
import type { Envelope } from '../actor/envelope.js';
import type { TracedEvent } from '../actor/tracer.js';
import type {
  RepairOptions,
  ResyncLogTimeOptions,
  SkipOptions,
  SwitchFormatOptions,
  TransferLeadershipOptions,
} from '../api/admin-options.js';
import type { Measures } from '../api/measures.js';
import type { Members } from '../api/members.js';
import type { ClientProvider, NamedGroups, Node } from '../api/node.js';
import type { NodeEvent } from '../api/node-event.js';
import type { NodeStatus } from '../api/node-status.js';
import { adminAddresses$, requestMetadata } from '../cluster/carriers/node-metadata-exchange.js';
import { NODES } from '../cluster/messages/directory.js';
import { NODE_METADATA } from '../cluster/messages/node-metadata.js';
import type { Deployment } from '../deployment/load-deployment.js';
import { ConfigurationError, StoppedError } from '../errors.js';
import { measureData } from '../operations/admin/measure-data.js';
import { repairInThread$, repairRequestOf } from '../operations/admin/repair-others.js';
import { resyncLogTime$ } from '../operations/admin/resync-log-time.js';
import { skipInThread$, skipRequestOf } from '../operations/admin/skip-batch.js';
import { transferLeadership$, updateDrain } from '../operations/admin/transfer-leadership.js';
import { CIPHER } from '../storage/cipher-key.js';
import { askEverywhere$ } from '../threads/admin-fan-out.js';
import type { Group } from '../wiring/group.js';
import type { Partitioned } from '../wiring/partitioned.js';
import type { WiredGroup } from '../wiring/resolved-group.js';
import { NodeLifecycle } from './node-lifecycle.js';
import { NodeRuntime } from './node-runtime.js';
import { isActorPart } from './user-actors/actor-part.js';

/** Interval in ms between updates on `status$`. */
const STATUS_INTERVAL_MS = 250;

/** The implementation of `Node`. Forwards each call to the node's lifecycle, its group clients or an admin operation. */
export class ComposedNode implements Node {
  readonly id: string;
  readonly #runtime: NodeRuntime;
  readonly #lifecycle: NodeLifecycle;

  readonly events$: Observable<NodeEvent>;
  readonly trace$: Observable<TracedEvent>;
  readonly deadLetters$: Observable<Envelope>;
  readonly failure$: Observable<Error>;
  readonly status$: Observable<NodeStatus>;

  /** `groups` is undefined if the program does not specify the cluster's initial topology. */
  constructor(deployment: Deployment, groups?: readonly WiredGroup[]) {
    this.#runtime = new NodeRuntime(deployment, groups);
    this.#lifecycle = new NodeLifecycle(this.#runtime, groups);
    const { scheduler, eventReporter, tracer } = this.#runtime.components;
    this.id = this.#runtime.id;
    this.events$ = inSubscriberContext(eventReporter.events$);
    this.trace$ = inSubscriberContext(tracer.events$);
    this.deadLetters$ = inSubscriberContext(this.#lifecycle.deadLetters$);
    this.failure$ = inSubscriberContext(this.#lifecycle.failure$);
    this.status$ = concat(timer(0, STATUS_INTERVAL_MS, scheduler).pipe(takeUntil(this.#lifecycle.ended$)), of(undefined)).pipe(
      map(() => this.status()),
      inSubscriberContext,
    );
    deployment.clientSource.node = this;
  }

  start$(): Observable<never> {
    return inSubscriberContext(this.#lifecycle.start$(this));
  }

  init(): boolean {
    return this.#lifecycle.init();
  }

  waitForFirstContact(): Promise<void> {
    return this.#lifecycle.waitForFirstContact();
  }

  stop$(): Observable<never> {
    return inSubscriberContext(this.#lifecycle.stop$());
  }

  stopGracefully$(): Observable<never> {
    return this.#lifecycle.stopGracefully$();
  }

  of<Client>(part: Group<Client> | Partitioned<Client> | ClientProvider<Client>): Client {
    // An untyped caller may pass the group's name instead of the part.
    if (typeof part !== 'object' || part === null)
      throw new ConfigurationError(
        'UNKNOWN_GROUP',
        `node.of was given ${typeof part === 'string' ? JSON.stringify(part) : String(part)}. Pass the same part that was passed to startNode, such as the result of replicated({ … })`,
      );
    if (isActorPart(part)) return this.#runtime.userActors.clientOf(part.actorDefinition) as Client;
    return 'on' in part ? part.on(this) : this.#runtime.requiredClients.of(part);
  }

  async *backup(...groups: NamedGroups): AsyncGenerator<Uint8Array, void, undefined> {
    yield* this.#runtime.requiredClients.backup(groups, this.#runtime.components.storage[CIPHER]);
  }

  async *unencryptedBackup(...groups: NamedGroups): AsyncGenerator<Uint8Array, void, undefined> {
    yield* this.#runtime.requiredClients.backup(groups, undefined);
  }

  get members(): Members {
    return this.#runtime.requiredClients.members;
  }

  status(): NodeStatus {
    return this.#runtime.status();
  }

  remarks(): ReadonlyMap<string, string> {
    const { components, identity } = this.#runtime;
    const address = components.addresses.of(identity.self, NODES, NODE_METADATA);
    requestMetadata(this.#runtime.runningSystem(), address, this.#runtime.contactedMembers);
    return new Map(components.peers.all('remark'));
  }

  async adminAddresses(): Promise<ReadonlyMap<string, string>> {
    const { addresses, peers, scheduler } = this.#runtime.components;
    const address = addresses.of(this.#runtime.identity.self, NODES, NODE_METADATA);
    const system = this.#runtime.runningSystem();
    const nodes = this.members.list().flatMap(({ node, answers }) => (answers && peers.get(node).hasSentClusterId ? [node] : []));
    return firstValueFrom(adminAddresses$(system, address, nodes, peers, scheduler));
  }

  pendingCalls(): Readonly<Record<string, number>> {
    return { ...this.#runtime.clients?.pendingCalls(), ...this.#runtime.components.services.pendingCalls() };
  }

  hasRunningTurns(): boolean {
    return this.#runtime.components.services.hasRunningTurns();
  }

  stopWaitsFor(): string {
    return this.#runtime.components.services.stillLeaving().join(' and ') || 'the transfer of leadership and the final snapshot';
  }

  measures(): Measures {
    return this.#runtime.components.counters.measures;
  }

  measureData(): void {
    if (this.#runtime.state === 'running') measureData(this.#runtime.adminContext());
  }

  transferLeadership(options: TransferLeadershipOptions = {}): Promise<ReadonlyMap<string, string>> {
    return firstValueFrom(
      defer(() => {
        const context = this.#runtime.adminContext();
        const request = updateDrain(context.identity.self, this.#runtime.assembly?.liveness, options);
        return askEverywhere$(context, this.#runtime.threads, 'transferLeadership', transferLeadership$, request);
      }),
    );
  }

  resyncLogTime(options: ResyncLogTimeOptions = {}): Promise<ReadonlyMap<string, number>> {
    return firstValueFrom(
      defer(() => askEverywhere$(this.#runtime.adminContext(), this.#runtime.threads, 'believeClocks', resyncLogTime$, options)),
    );
  }

  switchFormat(options: SwitchFormatOptions = {}): Promise<readonly string[]> {
    return firstValueFrom(this.#runtime.formatSwitch.switchNow$(options));
  }

  repairOthers(options: RepairOptions): Promise<readonly string[]> {
    return firstValueFrom(
      defer(() =>
        askEverywhere$(this.#runtime.replicaAdminContext(), this.#runtime.threads, 'repair', repairInThread$, repairRequestOf(options)),
      ).pipe(
        map((copied) => copied.get(options.group) ?? []),
        takeUntil(this.#lifecycle.ended$),
        throwIfEmpty(() => new StoppedError('STOPPED', 'the node stopped before the repair had finished')),
      ),
    );
  }

  async skip(options: SkipOptions): Promise<void> {
    await firstValueFrom(
      askEverywhere$(this.#runtime.replicaAdminContext(), this.#runtime.threads, 'skip', skipInThread$, skipRequestOf(options)),
    );
  }
}
