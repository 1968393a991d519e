import type { ServiceIdentifier } from 'inversify';
import { defer, filter, first, map, merge, type Observable, type SchedulerLike, timer } from 'rxjs';
import type { ActorContext } from '../../actor/actor.js';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import type { Role } from '../../actor/role.js';
import {
  type MetadataMessage,
  type MetadataRequest,
  type MetadataResponse,
  NODE_METADATA,
  type RefreshMetadata,
  type ReportMemory,
} from '../messages/node-metadata.js';
import { MEMORY_POLL_INTERVAL_MS, type MemoryReports } from '../peers/memory-reports.js';
import type { PeerTable } from '../peers/peer-table.js';
import { secretHistoryOf } from '../peers/secret-history.js';

/** Token for a function that returns the address of the node's operator port, once the node's services have started. */
export const ADMIN_ADDRESS = Symbol.for('@synod/core/admin-address') as ServiceIdentifier<() => string | undefined>;

/** Max time in ms to wait for the members to report their operator ports. */
const REPLY_TIMEOUT_MS = 1_000;

/** Exchanges node metadata: serves this node's `remark` string and memory reports to other nodes, and records their replies. */
export class NodeMetadataExchange implements Role<MetadataMessage> {
  #isPolling = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MetadataMessage>,
    private readonly ownRemark: string,
    private readonly reports: MemoryReports,
    private readonly peers: PeerTable,
  ) {}

  start(): void {
    this.#startPolling();
  }

  refreshMetadata({ nodes, ...wanted }: RefreshMetadata): void {
    for (const node of nodes) this.effects.send(this.context.address(NODE_METADATA, node), { ...wanted, kind: 'metadataRequest' });
  }

  metadataRequest({ wantsAdminAddress, wantsFormatReadiness, legacyGroups, wantsSecrets }: MetadataRequest, from: Address): void {
    const secrets = wantsSecrets ? this.peers.ownSecrets : undefined;
    const response = this.#response(wantsAdminAddress ? this.peers.ownAdminAddress : undefined);
    this.effects.send(from, {
      ...response,
      ...(wantsFormatReadiness && { isReadyToSwitchFormat: this.peers.isReadyToSwitchFormat() }),
      ...(legacyGroups && { switchableGroups: legacyGroups.filter((group) => this.peers.isSwitchable(group)) }),
      ...(secrets && { secrets: secrets.current, droppedSecrets: secrets.dropped }),
    });
    // The request shows the sender's release too, so both nodes end their waits together.
    if (legacyGroups !== undefined)
      this.#recordLegacyLogReport(from.node, this.peers.get(from.node).legacyLogReport?.switchableGroups ?? []);
  }

  reportMemory({ nodes }: ReportMemory): void {
    // A peer that has just asked for the address takes the report for the reply.
    const report = this.#response(this.peers.ownAdminAddress);
    for (const node of nodes) this.effects.send(this.context.address(NODE_METADATA, node), report);
    this.#startPolling();
  }

  metadataResponse(reply: MetadataResponse, { node }: Address): void {
    const facts = this.peers.edit(node);
    facts.remark = reply.text;
    // A reply that carries only the remark must not erase the address.
    facts.adminAddress = reply.adminAddress ?? facts.adminAddress;
    facts.isReadyToSwitchFormat = reply.isReadyToSwitchFormat ?? facts.isReadyToSwitchFormat;
    // A peer without a data directory forgets its earlier secrets, so its earlier replies count too.
    if (reply.secrets !== undefined)
      facts.secrets = secretHistoryOf(reply.secrets, facts.secrets?.dropped, reply.droppedSecrets, facts.secrets?.current);
    if (reply.switchableGroups !== undefined) this.#recordLegacyLogReport(node, reply.switchableGroups);
    this.reports.record(node, reply.isMemoryFull === true);
    this.peers.replied$.next(node);
    this.#startPolling();
  }

  memoryPollTimer(): void {
    const nodes = this.reports.startPoll();
    // A caller that waits for the address takes any reply for the one to its request.
    this.refreshMetadata({ kind: 'refreshMetadata', nodes, wantsAdminAddress: true });
    this.#isPolling = this.reports.isAnyFull;
    if (this.#isPolling) this.effects.startTimer('memory', MEMORY_POLL_INTERVAL_MS, { kind: 'memoryPollTimer' });
  }

  #recordLegacyLogReport(node: string, switchableGroups: readonly string[]): void {
    this.peers.edit(node).legacyLogReport = { switchableGroups, at: this.context.now() };
    this.peers.legacyLogReported$.next();
  }

  #startPolling(): void {
    if (!this.#isPolling && this.reports.isAnyFull) this.memoryPollTimer();
  }

  #response(adminAddress: string | undefined): MetadataResponse {
    const isMemoryFull = this.reports.ownReport(this.context.now()) || undefined;
    return { kind: 'metadataResponse', text: this.ownRemark, adminAddress, isMemoryFull };
  }
}

/** Asks `nodes` for the addresses of their operator ports. Emits the latest known ones, by node, once all have replied or after a timeout. */
export const adminAddresses$ = (
  system: ActorSystem,
  address: Address,
  nodes: readonly string[],
  peers: PeerTable,
  scheduler: SchedulerLike,
): Observable<ReadonlyMap<string, string>> =>
  defer(() => {
    const pending = new Set(requestMetadata(system, address, nodes, true));
    const mayAskAgain = new Set(pending);
    const allReplied$ = peers.replied$.pipe(
      filter((node) => {
        // A reply without an address may belong to an earlier request for the remark.
        if (mayAskAgain.delete(node) && peers.get(node).adminAddress === undefined) requestMetadata(system, address, [node], true);
        else pending.delete(node);
        return pending.size === 0;
      }),
    );
    return merge(allReplied$, timer(pending.size > 0 ? REPLY_TIMEOUT_MS : 0, scheduler)).pipe(
      first(),
      map(() => new Map(peers.all('adminAddress').filter(([, at]) => at !== ''))),
    );
  });

/** Requests the metadata of `nodes`, except this node. Returns the nodes that were asked. */
export const requestMetadata = (
  system: ActorSystem,
  address: Address,
  nodes: readonly string[],
  wantsAdminAddress?: true,
): readonly string[] => {
  const message: RefreshMetadata = { kind: 'refreshMetadata', nodes: nodes.filter((node) => node !== address.node), wantsAdminAddress };
  system.deliver({ from: address, to: address, message });
  return message.nodes;
};
