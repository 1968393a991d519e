import { filter, type Observable, Subject } from 'rxjs';
import type { Actor } from '../../actor/actor.js';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Address, AddressBook } from '../../actor/address.js';
import { react } from '../../actor/react.js';
import {
  CATALOG,
  type CatalogRequest,
  type CatalogResponse,
  type ChangeGroupMembersRequest,
  type ListGroups,
} from '../messages/catalog.js';
import { NODES } from '../messages/directory.js';

/** The role name in the local address at which `CatalogChannel` receives other nodes' requests and responses. */
const CHANNEL = 'catalog-channel';

/** A node-local request to the relay. It adds `incarnation`, a random number that identifies this run of the node. */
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
const catalogRelay = react<RelayMessage, RelayMessage | InboundMessage>((context, effects) => {
  let incarnation: number | undefined;
  const forward = (message: InboundMessage['message'], { node }: Address): void =>
    effects.send(context.address(CHANNEL), { kind: 'received', node, message });
  const forwardIfCurrent = (message: CatalogResponse, from: Address): void => {
    if (message.incarnation === incarnation) forward(message, from);
  };
  return {
    request({ node, message }) {
      incarnation ??= context.random.uint32();
      effects.send(context.address(CATALOG, node), { ...message, incarnation });
    },
    respond: ({ node, message }) => effects.send(context.address(CATALOG, node), message),
    listGroups: forward,
    changeGroup: forward,
    groupList: forwardIfCurrent,
    groupChange: forwardIfCurrent,
  };
});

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
    system.add(this.#relay, catalogRelay as Actor);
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
