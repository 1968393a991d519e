import type { ServiceIdentifier } from 'inversify';
import { defer, first, map, type Observable, type SchedulerLike, timer } from 'rxjs';
import type { ActorContext } from '../../actor/actor.js';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { type Role, react } from '../../actor/role-to-actor.js';
import {
  type MetadataMessage,
  type MetadataRequest,
  type MetadataResponse,
  NODE_METADATA,
  type PublishAdminAddress,
  type RefreshMetadata,
  type ReportMemory,
} from '../messages/node-metadata.js';
import { MEMORY_POLL_INTERVAL_MS, type MemoryReports } from './memory-reports.js';

/** The last metadata string (the `remark` option) received from each node. */
export type MetadataByNode = ReadonlyMap<string, string>;

/** Token for a function that returns the address of the node's operator port, once the node's services have started. */
export const ADMIN_ADDRESS = Symbol.for('@synod/core/admin-address') as ServiceIdentifier<() => string | undefined>;

/** Max time in ms to wait for the members to report their operator ports. */
const REPLY_TIMEOUT_MS = 1_000;
const POLL_INTERVAL_MS = 10;

/** Each node's last reply. Every reply is a new object, so a caller can detect one that has arrived since its request. */
type Replies = ReadonlyMap<string, MetadataResponse>;

const NONE: Replies = new Map();

/** Exchanges node metadata: serves this node's `remark` string and memory reports to other nodes, and caches their latest replies. */
class NodeMetadataExchange implements Role<MetadataMessage> {
  #adminAddress: string | undefined;
  #isPolling = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MetadataMessage>,
    private readonly ownRemark: string,
    private readonly reports: MemoryReports,
  ) {}

  start(): void {
    this.#startPolling();
  }

  publishAdminAddress({ adminAddress }: PublishAdminAddress): void {
    this.#adminAddress = adminAddress;
  }

  refreshMetadata({ nodes, wantsAdminAddress }: RefreshMetadata): void {
    for (const node of nodes) this.effects.send(this.context.address(NODE_METADATA, node), { kind: 'metadataRequest', wantsAdminAddress });
  }

  metadataRequest({ wantsAdminAddress }: MetadataRequest, from: Address): void {
    this.effects.send(from, this.#response(wantsAdminAddress ? this.#adminAddress : undefined));
  }

  reportMemory({ nodes }: ReportMemory): void {
    // A peer that has just asked for the address takes the report for the reply.
    const report = this.#response(this.#adminAddress);
    for (const node of nodes) this.effects.send(this.context.address(NODE_METADATA, node), report);
    this.#startPolling();
  }

  metadataResponse(reply: MetadataResponse, { node }: Address): void {
    const replies = repliesIn(this.context.gauges);
    // A reply that carries only the remark must not erase the address.
    const adminAddress = reply.adminAddress ?? replies.get(node)?.adminAddress;
    this.context.gauges.heard = new Map([...replies, [node, { ...reply, adminAddress }]]);
    this.reports.record(node, reply.isMemoryFull === true);
    this.#startPolling();
  }

  memoryPollTimer(): void {
    const nodes = this.reports.startPoll();
    // A caller that waits for the address takes any reply for the one to its request.
    this.refreshMetadata({ kind: 'refreshMetadata', nodes, wantsAdminAddress: true });
    this.#isPolling = this.reports.isAnyFull;
    if (this.#isPolling) this.effects.startTimer('memory', MEMORY_POLL_INTERVAL_MS, { kind: 'memoryPollTimer' });
  }

  #startPolling(): void {
    if (!this.#isPolling && this.reports.isAnyFull) this.memoryPollTimer();
  }

  #response(adminAddress: string | undefined): MetadataResponse {
    const isMemoryFull = this.reports.ownReport(this.context.now()) || undefined;
    return { kind: 'metadataResponse', text: this.ownRemark, adminAddress, isMemoryFull };
  }
}

const repliesIn = (gauges: Readonly<Record<string, unknown>>): Replies => (gauges.heard as Replies | undefined) ?? NONE;

/**
 * Adds the actor that exchanges metadata strings with other nodes. `ownRemark` is the string that this node publishes (its `remark`
 * option).
 */
export const addNodeMetadata = (system: ActorSystem, address: Address, ownRemark: string, reports: MemoryReports): void => {
  const actor = react<MetadataMessage>((context, effects) => new NodeMetadataExchange(context, effects, ownRemark, reports));
  system.add(address, actor as Parameters<ActorSystem['add']>[1]);
};

/**
 * Returns the metadata string (the `remark` option) last received from each node, and asks `nodes` for theirs again. The replies show in
 * later calls.
 */
export const pollNodeMetadata = (system: ActorSystem, address: Address, nodes: readonly string[]): MetadataByNode => {
  refresh(system, address, nodes);
  return new Map([...repliesIn(system.gauges(address))].map(([node, { text }]) => [node, text]));
};

/** Asks `nodes` for the addresses of their operator ports. Emits the latest known ones, by node, once all have replied or after a timeout. */
export const adminAddresses$ = (
  system: ActorSystem,
  address: Address,
  nodes: readonly string[],
  scheduler: SchedulerLike,
): Observable<ReadonlyMap<string, string>> =>
  defer(() => {
    const before = repliesIn(system.gauges(address));
    const deadline = scheduler.now() + REPLY_TIMEOUT_MS;
    const asked = refresh(system, address, nodes, true);
    return timer(0, POLL_INTERVAL_MS, scheduler).pipe(
      map(() => repliesIn(system.gauges(address))),
      first((replies) => scheduler.now() >= deadline || asked.every((node) => replies.get(node) !== before.get(node))),
      map((replies) => new Map([...replies].flatMap(([node, { adminAddress }]) => (adminAddress ? [[node, adminAddress]] : [])))),
    );
  });

/** Requests the metadata of `nodes`, except this node. Returns the nodes that were asked. */
const refresh = (system: ActorSystem, address: Address, nodes: readonly string[], wantsAdminAddress?: true): readonly string[] => {
  const message: RefreshMetadata = { kind: 'refreshMetadata', nodes: nodes.filter((node) => node !== address.node), wantsAdminAddress };
  system.deliver({ from: address, to: address, message });
  return message.nodes;
};
