import { filter, type Observable, Subject } from 'rxjs';
import type { ActorContext } from '../../actor/actor.js';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Address, AddressBook } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { react } from '../../actor/react.js';
import type { Role } from '../../actor/role.js';
import {
  CATALOG,
  type CatalogRequest,
  type CatalogResponse,
  type ChangeGroupMembersRequest,
  type ChangeGroupMembersResponse,
  type GroupList,
  type ListGroups,
} from '../messages/catalog.js';
import { NODES } from '../messages/directory.js';

/** The role name in the local address at which `CatalogChannel` receives other nodes' requests and responses. */
const CHANNEL = 'catalog-channel';

/**
 * A node-local message that asks the relay actor to send a catalog request to another node. The relay adds `incarnation`, a random number
 * that identifies this run of the node.
 */
interface OutboundRequest {
  readonly kind: 'request';
  readonly node: string;
  readonly message: Omit<ListGroups, 'incarnation'> | Omit<ChangeGroupMembersRequest, 'incarnation'>;
}

/** A node-local message that asks the relay actor to send a catalog response to another node. */
interface OutboundResponse {
  readonly kind: 'respond';
  readonly node: string;
  readonly message: CatalogResponse;
}

/** A node-local message in which the relay actor hands the channel a request or response received from another node. */
export interface InboundMessage<M = CatalogRequest | CatalogResponse> {
  readonly kind: 'received';
  readonly node: string;
  readonly message: M;
}

type RelayMessage = OutboundRequest | OutboundResponse | CatalogRequest | CatalogResponse;

/**
 * The actor that sends and receives messages for `CatalogChannel`, since only actors can exchange messages with other nodes. It drops
 * responses to requests that were sent before this node restarted.
 */
class CatalogRelay implements Role<RelayMessage> {
  #incarnation: number | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RelayMessage | InboundMessage>,
  ) {}

  request({ node, message }: OutboundRequest): void {
    this.#incarnation ??= this.context.random.uint32();
    this.effects.send(this.context.address(CATALOG, node), { ...message, incarnation: this.#incarnation });
  }

  respond({ node, message }: OutboundResponse): void {
    this.effects.send(this.context.address(CATALOG, node), message);
  }

  listGroups(message: ListGroups, from: Address): void {
    this.#forward(message, from);
  }

  changeGroup(message: ChangeGroupMembersRequest, from: Address): void {
    this.#forward(message, from);
  }

  groupList(message: GroupList, from: Address): void {
    if (message.incarnation === this.#incarnation) this.#forward(message, from);
  }

  groupChange(message: ChangeGroupMembersResponse, from: Address): void {
    if (message.incarnation === this.#incarnation) this.#forward(message, from);
  }

  #forward(message: InboundMessage['message'], { node }: Address): void {
    this.effects.send(this.context.address(CHANNEL), { kind: 'received', node, message });
  }
}

/**
 * Carries the requests that list another node's groups (its catalog) or change their members, and the responses. Any message may be lost,
 * so requesters retry.
 */
export class CatalogChannel {
  readonly #received$ = new Subject<InboundMessage>();
  readonly #relay: Address;
  readonly #address: Address;
  #lastId = 0;

  /** `runningSystem` returns the actor system, or throws `StoppedError` if the node is not running. */
  constructor(
    addresses: AddressBook,
    self: string,
    private readonly runningSystem: () => ActorSystem,
  ) {
    this.#relay = addresses.of(self, NODES, CATALOG);
    this.#address = addresses.of(self, NODES, CHANNEL);
  }

  attachTo(system: ActorSystem): void {
    system.addCaller(this.#address, (message) => this.#received$.next(message as InboundMessage));
    const actor = react<RelayMessage>((context, effects) => new CatalogRelay(context, effects));
    system.add(this.#relay, actor as Parameters<ActorSystem['add']>[1]);
  }

  nextId(): number {
    return ++this.#lastId;
  }

  received$<Kind extends InboundMessage['message']['kind']>(
    kind: Kind,
  ): Observable<InboundMessage<Extract<InboundMessage['message'], { kind: Kind }>>> {
    return this.#received$.pipe(
      filter((received): received is InboundMessage<Extract<InboundMessage['message'], { kind: Kind }>> => received.message.kind === kind),
    );
  }

  /** Sends a request to `node`. Throws `StoppedError` if this node is not running. */
  request(node: string, message: OutboundRequest['message']): void {
    this.#send({ kind: 'request', node, message });
  }

  /** Answers a request from `node` to list this node's groups or change their members. Call this only while handling such a request. */
  respond(node: string, message: CatalogResponse): void {
    this.#send({ kind: 'respond', node, message });
  }

  #send(message: OutboundRequest | OutboundResponse): void {
    this.runningSystem().deliver({ from: this.#address, to: this.#relay, message });
  }
}
