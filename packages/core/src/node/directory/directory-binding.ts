import { defer, EMPTY, finalize, take } from 'rxjs';
import type { Address, AddressBook } from '../../actor/address.js';
import type { Notice } from '../../actor/effect.js';
import type { Message } from '../../actor/envelope.js';
import type { Logger } from '../../actor/logger.js';
import { react } from '../../actor/react.js';
import type { ActorSystem } from '../../actor/system.js';
import { errorFrom } from '../../errors.js';
import type { Membership } from '../../replication/log/membership.js';
import type { Recovered } from '../../storage/storage.js';
import type { Transport, TransportStatus } from '../../transport/transport.js';
import { Directory, type DirectoryContext } from './directory.js';
import type { InitialTopology } from './initial-topology.js';
import { DIRECTORY, type DirectoryMessage, type DirectoryOutput, type DirectoryView, NODES } from './messages.js';

/** The event name of the `Notice` that a group's learner emits when the log changes its membership. */
export const MEMBERS_CHANGED = 'members changed';

/**
 * Binds the directory role to the rest of its node: applies the directory's address updates to the transport, and relays membership changes
 * between the directory and the groups.
 */
export class DirectoryBinding {
  readonly #directory: Address;
  /** Addresses with a probe in flight. */
  readonly #probing = new Set<string>();

  /** `entries` maps each group to the role that takes client requests. `forgotten` is called with each node that the transport forgets. */
  constructor(
    private readonly system: ActorSystem,
    private readonly transport: Transport,
    private readonly addresses: AddressBook,
    private readonly self: string,
    private readonly entries: ReadonlyMap<string, string>,
    private readonly logger: Logger,
    private readonly forgotten: (node: string) => void,
  ) {
    this.#directory = addresses.of(self, NODES, DIRECTORY);
    system.addCaller(addresses.of(self, NODES, 'node'), (message) => this.#act(message as DirectoryOutput));
  }

  begin(directoryContext: DirectoryContext, { before, identity }: InitialTopology, recovered: Recovered): void {
    const { group, role } = this.#directory;
    const actor = react<DirectoryMessage>((context, effects) => new Directory(context, effects, directoryContext, before, identity.join));
    this.system.add(this.#directory, actor as Parameters<ActorSystem['add']>[1], recovered.roles.get(`${group}/${role}`));
  }

  /** The directory's view of the other nodes; undefined until the directory has started. */
  get heard(): DirectoryView | undefined {
    return this.system.gauges(this.#directory).heard as DirectoryView | undefined;
  }

  /** Notifies the directory that the transport has started. */
  listening(): void {
    this.#tell({ kind: 'listening', at: this.transport.reachedAt });
  }

  /** Forwards the transport's connection status for a peer to the directory. */
  transportSays(status: TransportStatus): void {
    const reaches = status.status === 'connected';
    if (reaches || (status.status === 'disconnected' && status.reason !== undefined))
      this.#tell({ kind: 'reaches', node: status.node, reaches });
  }

  /** Handles a role's operator notice, and forwards it to the directory if it reports a membership change. */
  noticed(group: string, notice: Notice): void {
    if (notice.event === MEMBERS_CHANGED) this.#tell({ kind: 'membersTold', group, membership: notice.membership as Membership });
  }

  #tell(message: DirectoryMessage & Message): void {
    this.system.deliver({ from: this.#directory, to: this.#directory, message });
  }

  #act(message: DirectoryOutput): void {
    if (message.kind === 'members') {
      const { kind, group, membership } = message;
      const to = this.addresses.of(this.self, group, this.entries.get(group) ?? '');
      if (this.system.has(to)) this.system.deliver({ from: this.#directory, to, message: { kind, membership } as Message });
      return;
    }
    if (message.kind === 'forget') {
      this.transport.forget?.(message.node);
      this.forgotten(message.node);
      return;
    }
    if (message.kind === 'probe') this.#probe(message.at);
    else this.#reach(message.node, message.at);
  }

  #reach(node: string, at: string): void {
    try {
      this.transport.reach?.(node, at);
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
    defer(() => this.transport.whoIs?.(at) ?? EMPTY)
      .pipe(
        take(1),
        finalize(() => this.#probing.delete(at)),
      )
      .subscribe({
        next: (node) => this.#tell({ kind: 'probed', at, node }),
        error: (error) => this.#tell({ kind: 'probed', at, failure: errorFrom(error).message }),
      });
  }
}
