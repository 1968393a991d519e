import { finalize, take } from 'rxjs';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Address, AddressBook } from '../../actor/address.js';
import type { Notice } from '../../actor/effect.js';
import type { Message } from '../../actor/envelope.js';
import type { Logger } from '../../actor/logger.js';
import { react } from '../../actor/react.js';
import { errorFrom } from '../../errors.js';
import type { Membership } from '../../replication/log/membership.js';
import type { BuiltInEvent } from '../../status/events.js';
import type { Recovered } from '../../storage/storage.js';
import type { Transport, TransportStatus } from '../../transport/transport.js';
import { DIRECTORY, type DirectoryMessage, type DirectoryOutput, NODES } from '../messages/directory.js';
import type { PeerTable } from '../peers/peer-table.js';
import { AddressSelector } from './address-selector.js';
import { Directory, type DirectoryContext } from './directory.js';
import type { InitialTopology } from './initial-topology.js';

/**
 * Connects peer discovery (the `Directory` role) to the rest of its node: passes discovered addresses to the transport, and relays
 * membership changes between peer discovery and the groups.
 */
export class DirectoryTransportBridge {
  readonly #directory: Address;
  readonly #addressSelector: AddressSelector;
  /** The network addresses at which the transport is currently checking which node answers. Prevents duplicate probes. */
  readonly #probing = new Set<string>();

  /** `entryRoles` maps each group to the role that takes client requests. `onForgotten` is called with each node that the transport forgets. */
  constructor(
    private readonly system: ActorSystem,
    private readonly transport: Transport,
    private readonly addresses: AddressBook,
    private readonly self: string,
    private readonly entryRoles: ReadonlyMap<string, string>,
    private readonly logger: Logger,
    private readonly peers: PeerTable,
    private readonly onForgotten: (node: string) => void,
  ) {
    this.#directory = addresses.of(self, NODES, DIRECTORY);
    this.#addressSelector = new AddressSelector(transport);
    system.addCaller(addresses.of(self, NODES, 'node'), (message) => this.#handleOutput(message as DirectoryOutput));
  }

  addDirectoryActor(directoryContext: DirectoryContext, { before, identity }: InitialTopology, recovered: Recovered): void {
    const { group, role } = this.#directory;
    const actor = react<DirectoryMessage>(
      (context, effects) => new Directory(context, effects, directoryContext, this.peers, before, identity.join),
    );
    this.system.add(this.#directory, actor as Parameters<ActorSystem['add']>[1], recovered.roles.get(`${group}/${role}`));
  }

  onTransportStarted(): void {
    this.#sendToDirectory({ kind: 'transportStarted', at: this.transport.reachedAt });
  }

  onTransportStatus(status: TransportStatus): void {
    const reaches = status.status === 'connected';
    if (reaches || (status.status === 'disconnected' && status.reason !== undefined))
      this.#sendToDirectory({ kind: 'reachabilityUpdate', node: status.node, reaches });
  }

  /** Handles a role's operator notice, and forwards it to the directory if it reports a membership change. */
  onNotice(group: string, notice: Notice): void {
    const event = notice as BuiltInEvent;
    if (event.event === 'members changed')
      this.#sendToDirectory({ kind: 'membershipUpdate', group, membership: event.membership as Membership });
  }

  /** Passes the known memberships to roles that have started later than peer discovery. */
  repeatMemberships(): void {
    for (const members of this.peers.directory?.groups ?? []) this.#handleOutput({ kind: 'members', ...members });
  }

  #sendToDirectory(message: DirectoryMessage & Message): void {
    this.system.deliver({ from: this.#directory, to: this.#directory, message });
  }

  #handleOutput(message: DirectoryOutput): void {
    if (message.kind === 'members') {
      const { kind, group, membership } = message;
      // A witness runs only an acceptor.
      const to = [this.entryRoles.get(group) ?? '', 'acceptor']
        .map((role) => this.addresses.of(this.self, group, role))
        .find((address) => this.system.has(address));
      if (to !== undefined) this.system.deliver({ from: this.#directory, to, message: { kind, membership } as Message });
      return;
    }
    if (message.kind === 'forget') {
      this.#addressSelector.forget(message.node);
      this.onForgotten(message.node);
      return;
    }
    if (message.kind === 'probe') this.#probe(message.at);
    else this.#setAddress(message.node, message.at);
  }

  #setAddress(node: string, at: string): void {
    try {
      this.#addressSelector.reach(node, at);
    } catch (error) {
      this.logger.warn(
        `this transport cannot use the last known address of node ${node} (${errorFrom(error).message}). That is expected on the first start after a transport swap: the address is replaced when node ${node} is back`,
      );
    }
  }

  /** Stopping the transport ends a probe that is still in flight. */
  #probe(at: string): void {
    if (this.#probing.has(at)) return;
    this.#probing.add(at);
    this.#addressSelector
      .identify$(at)
      .pipe(
        take(1),
        finalize(() => this.#probing.delete(at)),
      )
      .subscribe({
        next: (node) => this.#sendToDirectory({ kind: 'probed', at, node }),
        error: (error) => this.#sendToDirectory({ kind: 'probed', at, failure: errorFrom(error).message }),
      });
  }
}
