import { msgpack, type Random, type StateMachine, silentLogger, type Topology } from '@synod/core';
import type { Actor, Address, Envelope, Message, Role, TraceEvent } from '@synod/core/consensus';
import { type SchedulerLike, tap } from 'rxjs';
import { ActorSystem } from '../../../packages/core/src/actor/actor-system.js';
import type { AddressBook } from '../../../packages/core/src/actor/address.js';
import type { Notice } from '../../../packages/core/src/actor/effect.js';
import { Tracer } from '../../../packages/core/src/actor/tracer.js';
import { MultiPaxosClient } from '../../../packages/core/src/consensus/multi-paxos/client/multi-paxos-client.js';
import { roleActor } from '../../../packages/core/src/consensus/multi-paxos/injection/role-actor.js';
import type { LogProtocol } from '../../../packages/core/src/consensus/multi-paxos/log-protocol-interface.js';
import type { CallsSettled, MemberChangeUpdate, Upgraded } from '../../../packages/core/src/consensus/multi-paxos/messages.js';
import { multiPaxosLog } from '../../../packages/core/src/consensus/multi-paxos/protocol.js';
import { commonHandlers } from '../../../packages/core/src/consensus/multi-paxos/replicated-log-assembly.js';
import { MembershipView } from '../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import type { MultiPaxosOptions } from '../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { placed } from '../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { groupQuorums } from '../../../packages/core/src/consensus/quorums/rule-serialization.js';
import { encodeCommands } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { Replica } from '../../../packages/core/src/replication/replica.js';
import type { ObserverDispatcher } from '../../../packages/core/src/simulation/observer-dispatcher.js';
import type { Disk } from './disk.js';
import { ListMachine, versionedListMachine } from './list-machine.js';

const GROUP = 'log';
const ROLES = ['proposer', 'leader', 'acceptor', 'learner'] as const;
export type RoleName = (typeof ROLES)[number];
const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };

export const addressIn = (book: AddressBook, node: string, role: RoleName | 'client'): Address => book.of(node, GROUP, role);

/** The dependencies of one incarnation of a node. */
export interface NodeEnvironment {
  readonly addresses: AddressBook;
  readonly scheduler: SchedulerLike;
  readonly disk: Disk;
  readonly wallClock: () => number;
  readonly random: Random;
  /** Whether the node joins an existing cluster. Undefined if the membership is fixed. */
  readonly joins?: boolean | undefined;
  /** The newest state machine version that the node supports. */
  readonly program: number;
  /** Whether the state machine throws on a command. */
  isBad(command: string): boolean;
  /** Receive the recovered state and the messages of each role. */
  readonly observers: Pick<ObserverDispatcher, 'received' | 'recovered'>;
  transmit(envelope: Envelope): void;
  notice(notice: Notice): void;
  /** Throws if the event violates an invariant. */
  watch(event: TraceEvent): void;
}

/** One run of a node, from recovery to crash: the real roles on a real actor system. */
export class Incarnation {
  readonly system: ActorSystem;
  readonly machine: StateMachine;
  readonly client: MultiPaxosClient;
  readonly failures: Error[] = [];

  constructor(
    readonly node: string,
    topology: Topology,
    options: MultiPaxosOptions,
    { addresses, scheduler, disk, wallClock, random, joins, observers, program, isBad, transmit, notice, watch }: NodeEnvironment,
    protocol: LogProtocol = multiPaxosLog,
  ) {
    this.machine = program > 1 ? versionedListMachine(program) : (new ListMachine(isBad) as StateMachine);
    const now = (): number => scheduler.now();
    const tracer = new Tracer(node, 'rules', now);
    this.system = new ActorSystem(
      {
        node,
        generation: disk.generation,
        addresses,
        scheduler,
        journal: disk,
        position: disk.position,
        outbox: { push: transmit, flush: () => {} },
        random,
        logger: silentLogger,
        wallClock,
        tracer,
      },
      (error) => this.failures.push(error),
    );
    const [client, proposer] = [addressIn(addresses, node, 'client'), addressIn(addresses, node, 'proposer')];
    const send = (message: Message): void => {
      this.system.deliver({ from: client, to: proposer, message });
    };
    const soon = (work: () => void): unknown => scheduler.schedule(work, 0);
    this.client = new MultiPaxosClient({ send, now, soon }, CODECS, () => {}, 1 << 20);
    this.system.addCaller(client, (message) => {
      this.client.onResponse(message as CallsSettled | Upgraded | MemberChangeUpdate);
    });
    this.system.notices$.subscribe((noticed) => notice(noticed.notice));
    tracer.events$.subscribe((event) => {
      try {
        watch(event);
      } catch (error) {
        this.failures.push(error as Error);
        this.system.halt();
      }
    });
    const actors = this.#actors(topology, options, protocol, joins);
    for (const role of ROLES)
      if (topology.plays(node, role) || joins)
        this.system.add(
          addressIn(addresses, node, role),
          (mailbox$, context) => {
            observers.recovered(context.self, context.recovered, context.generation);
            return actors[role](mailbox$.pipe(tap((envelope) => observers.received(envelope))), context);
          },
          disk.recovered(`${GROUP}/${role}`),
        );
  }

  #actors(topology: Topology, options: MultiPaxosOptions, protocol: LogProtocol, joins?: boolean): Record<RoleName, Actor> {
    const first = placed(topology, protocol.quorumsOf);
    // Each role tracks the membership separately.
    const placement = () =>
      joins === undefined ? first : new MembershipView(first, topology, groupQuorums(protocol.quorumsOf, protocol.rules ?? {}), joins);
    const replica = new Replica(this.machine, CODECS, options.sessions);
    const given = { proposer: [encodeCommands], leader: [], acceptor: [], learner: [replica] } as const;
    const make = (role: RoleName): Actor =>
      roleActor(role, {
        create: (context, effects) => (protocol[role] as AnyRole)(context, effects, placement(), options, ...given[role]) as Role<never>,
        createCommon: commonHandlers(options),
        wireKinds: [],
      });
    return { proposer: make('proposer'), leader: make('leader'), acceptor: make('acceptor'), learner: make('learner') };
  }
}

type AnyRole = (...given: readonly unknown[]) => Role<Message>;
