import type { Container } from 'inversify';
import type { NodeScheduler } from '../../actor/actor-scheduler.js';
import { type ActorSystem, recoveredOf } from '../../actor/actor-system.js';
import type { AddressBook } from '../../actor/address.js';
import type { Message } from '../../actor/envelope.js';
import { randomHex } from '../../actor/random.js';
import { withSingleSubscriptionPerCall } from '../../actor/single-subscription.js';
import { decorated } from '../../deployment/load-deployment.js';
import { ConfigurationError, OverloadedError } from '../../errors.js';
import type { Recovered } from '../../storage/storage.js';
import { ACTORS, type ActorDefinition, actorsIn } from '../../wiring/actor-definition.js';
import { LIMITS, RANDOM, SCHEDULER } from '../../wiring/injection-tokens.js';
import { get } from '../../wiring/resolve-dependencies.js';
import { type ActorClient, AskClient } from './ask-client.js';
import { ASKER, type Delivery, type ForwardToActor, ROUTER, type RouterMessage } from './messages.js';
import { router } from './router.js';
import { supervised } from './supervisor.js';

export class UserActors {
  readonly #clients = new Map<ActorDefinition, ActorClient<Message, Message>>();
  readonly #maxFrameBytes: number;
  /** Matches replies to requests; undefined if the node has no user actors. */
  readonly #askClient: AskClient | undefined;

  /**
   * `running` returns the node's actor system, through which messages reach user actors. It throws `StoppedError` if the node is not
   * running.
   */
  constructor(
    private readonly container: Container,
    private readonly self: string,
    private readonly addresses: AddressBook,
    private readonly running: () => ActorSystem,
  ) {
    this.#maxFrameBytes = get(container, LIMITS).maxFrameBytes;
    const definitions = actorsIn(container);
    if (definitions.length === 0) return;
    const scheduler: NodeScheduler = get(container, SCHEDULER);
    this.#askClient = new AskClient({
      self,
      incarnation: randomHex(get(container, RANDOM), 8),
      scheduler: scheduler.exact ?? scheduler,
      maxFrameBytes: this.#maxFrameBytes,
      send: (node, delivery) => this.#send(node, delivery),
    });
    for (const definition of definitions) this.#clients.set(definition, this.#askClient.clientOf(definition.name));
  }

  /** Adds the router and the actors to a system that has not started. */
  addTo(system: ActorSystem, { roles }: Recovered): void {
    const definitions = [...this.#clients.keys()];
    const address = (role: string) => this.addresses.of(this.self, ACTORS, role);
    system.add(address(ROUTER), router(new Set(definitions.map(({ name }) => name))));
    system.addCaller(address(ASKER), (message) => this.#askClient?.receive(message as RouterMessage));
    for (const definition of definitions) {
      const { name } = definition;
      const behavior = decorated(definition.behavior, this.container, name, withSingleSubscriptionPerCall);
      system.add(address(name), supervised({ ...definition, behavior }, this.#maxFrameBytes), recoveredOf(roles, `${ACTORS}/${name}`));
    }
  }

  /** Returns the client of a user actor. Throws `ConfigurationError` (`UNKNOWN_ACTOR`) if this node does not have the actor. */
  clientOf(definition: ActorDefinition): ActorClient<Message, Message> {
    const client = this.#clients.get(definition);
    if (client !== undefined) return client;
    throw new ConfigurationError(
      'UNKNOWN_ACTOR',
      `actor ${definition.name} is not a part of node ${this.self}; pass the same object to startNode and to node.of`,
    );
  }

  /** Rejects all `ask` requests that still await a reply, because the node has stopped. `failure` is the error that stopped it, if any. */
  close(failure: Error | undefined): void {
    this.#askClient?.close(failure);
  }

  #send(node: string, delivery: Delivery): void {
    const { addresses, self } = this;
    const message: ForwardToActor = { kind: 'forward', node, delivery };
    if (!this.running().deliver({ from: addresses.of(self, ACTORS, ASKER), to: addresses.of(self, ACTORS, ROUTER), message }))
      throw new OverloadedError(`the queue of node ${self} is full`);
  }
}
