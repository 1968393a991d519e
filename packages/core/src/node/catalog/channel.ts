import { filter, type Observable, Subject } from 'rxjs';
import type { ActorContext } from '../../actor/actor.js';
import type { Address, AddressBook } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { type Role, react } from '../../actor/react.js';
import type { ActorSystem } from '../../actor/system.js';
import { NODES } from '../directory/messages.js';
import {
  CATALOG,
  type CatalogRequest,
  type CatalogResponse,
  type ChangeGroup,
  type GroupChange,
  type GroupList,
  type ListGroups,
} from './messages.js';

/** The local address at which the channel receives messages. */
const CHANNEL = 'catalog-channel';

/** Local: a request for another node. The relay adds `life`. */
interface OutboundRequest {
  readonly kind: 'request';
  readonly node: string;
  readonly message: Omit<ListGroups, 'life'> | Omit<ChangeGroup, 'life'>;
}

/** Local: a response for another node. */
interface OutboundResponse {
  readonly kind: 'respond';
  readonly node: string;
  readonly message: CatalogResponse;
}

/** Local: a message from another node. */
export interface InboundMessage<M = CatalogRequest | CatalogResponse> {
  readonly kind: 'received';
  readonly node: string;
  readonly message: M;
}

type RelayMessage = OutboundRequest | OutboundResponse | CatalogRequest | CatalogResponse;

/**
 * The actor that sends and receives for the channel, since only actors can exchange messages with other nodes. It drops responses meant for
 * an earlier incarnation.
 */
class Relay implements Role<RelayMessage> {
  #life: number | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RelayMessage | InboundMessage>,
  ) {}

  start(): void {}

  request({ node, message }: OutboundRequest): void {
    this.#life ??= this.context.random.uint32();
    this.effects.send(this.context.address(CATALOG, node), { ...message, life: this.#life });
  }

  respond({ node, message }: OutboundResponse): void {
    this.effects.send(this.context.address(CATALOG, node), message);
  }

  listGroups(message: ListGroups, from: Address): void {
    this.#pass(message, from);
  }

  changeGroup(message: ChangeGroup, from: Address): void {
    this.#pass(message, from);
  }

  groupList(message: GroupList, from: Address): void {
    if (message.life === this.#life) this.#pass(message, from);
  }

  groupChange(message: GroupChange, from: Address): void {
    if (message.life === this.#life) this.#pass(message, from);
  }

  #pass(message: InboundMessage['message'], { node }: Address): void {
    this.effects.send(this.context.address(CHANNEL), { kind: 'received', node, message });
  }
}

/** Carries catalog requests and responses between nodes. Any of them may be lost, so requesters retry. */
export class CatalogChannel {
  readonly #received$ = new Subject<InboundMessage>();
  readonly #relay: Address;
  readonly #own: Address;
  #lastId = 0;

  /** `running` returns the actor system, or throws `StoppedError` if the node is not running. */
  constructor(
    addresses: AddressBook,
    self: string,
    private readonly running: () => ActorSystem,
  ) {
    this.#relay = addresses.of(self, NODES, CATALOG);
    this.#own = addresses.of(self, NODES, CHANNEL);
  }

  join(system: ActorSystem): void {
    system.addCaller(this.#own, (message) => this.#received$.next(message as InboundMessage));
    const actor = react<RelayMessage>((context, effects) => new Relay(context, effects));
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

  /** Sends a response to `node`. Call this only while handling a request. */
  respond(node: string, message: CatalogResponse): void {
    this.#send({ kind: 'respond', node, message });
  }

  #send(message: OutboundRequest | OutboundResponse): void {
    this.running().deliver({ from: this.#own, to: this.#relay, message });
  }
}
