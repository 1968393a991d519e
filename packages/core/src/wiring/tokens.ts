import type { ServiceIdentifier } from 'inversify';
import type { SchedulerLike } from 'rxjs';
import type { Logger } from '../actor/logger.js';
import type { Random } from '../actor/random.js';
import type { Tracing } from '../actor/tracer.js';
import type { StateMachine } from '../replication/state-machine.js';
import type { Storage } from '../storage/storage.js';
import type { Certificates, Transport, TransportCapabilities } from '../transport/transport.js';
import type { Topology } from './topology.js';

/** Who this node is and among whom. Bound by `createNode` before any part is resolved. */
export interface NodeIdentity {
  readonly self: string;
  /** What the program calls a client that has another name on the network. */
  readonly called?: string;
  /** The name of the deployment. Frames and data of another are refused. */
  readonly cluster: string;
  /**
   * That which the cluster began with. A node that joins by an address alone does not know it yet when its transport is made: then it lists
   * no node.
   */
  readonly topology: Topology;
  /** A node that the topology does not list is to become a member: it keeps data, and plays every role as soon as the cluster has taken it in. */
  readonly joins?: boolean;
  /** The addresses at which it asks what the cluster began with, unless its data say so. */
  readonly join?: readonly string[];
  /** What its program says of itself to those of other nodes. */
  readonly remark?: string;
  /** By group, once its log has named other quorums: how those call themselves that it began with. */
  readonly quorumsAtFirst?: ReadonlyMap<string, string>;
  /** The groups whose members have changed, as far as the data of this node say. Absent if they do not tell. */
  readonly changed?: readonly string[];
}

/** This machine's idea of the time of day. */
export interface WallClock {
  /** ms since 1970; may jump. */
  now(): number;
}

/**
 * What happens on a running node, counted and measured, as it happens: some of it many thousand times a second. Where it is enough to look from
 * time to time, `node.measures()` has the sums. `group`: undefined for what concerns the whole node.
 */
export interface Metrics {
  count(name: string, by?: number, group?: string): void;
  /** A number of a group that goes up and down: called within a second after it has changed. */
  gauge?(name: string, value: number, group: string): void;
  /** How long something took, in ms. */
  duration?(name: string, ms: number, group?: string): void;
  /** How many there were, or how large something was. */
  size?(name: string, size: number, group?: string): void;
}

/** The memory of the process that a node runs in. */
export interface Memory {
  /** Whether so little is left that nothing should be added. Cheap: asked before each command, by who has just read the node's clock, in ms. */
  isShort(now: number): boolean;
}

const token = <T>(name: string): ServiceIdentifier<T> => Symbol.for(`@synod/core/${name}`) as ServiceIdentifier<T>;

/** Which node this is. Every part may ask for it. */
export const NODE_IDENTITY = token<NodeIdentity>('node-identity');
/** What carries a node's messages. Bound by transports, such as `tcpTransport`. */
export const TRANSPORT = token<Transport>('transport');
/** Where a node persists. Bound by storages, such as `fileStorage`. */
export const STORAGE = token<Storage>('storage');
/** The state machine of a group. Bound by `state` and `stateMachine`. */
export const STATE_MACHINE = token<StateMachine>('state-machine');

/** For a class given to `stateMachine`: the directory of the instance that is being created (`MachinePlace.directory`). */
export const STATE_DIRECTORY = token<string>('state-directory');

/** Makes state machines that share nothing. */
export interface StateMachines {
  create(): StateMachine;
}

/** The one of this node is made by it, and others that take a copy of its state. */
export const STATE_MACHINES = token<StateMachines>('state-machines');
/**
 * `now()` is monotonic; `schedule(work, 0)` runs in a microtask, unless the event loop has waited too long. A positive delay is in ms; up to 1 ms it only gives the event loop a turn.
 * Virtual in a simulation.
 */
export const SCHEDULER = token<SchedulerLike>('scheduler');
/** The time of day, ms since 1970. Bound by the part `clock`. */
export const WALL_CLOCK = token<WallClock>('wall-clock');
/** Where a node takes randomness from. Bound by the part `random`. */
export const RANDOM = token<Random>('random');
/** In the container of a group: its part of `NodeIdentity.quorumsAtFirst`, if there is one. */
export const QUORUMS_AT_FIRST = token<string>('quorums-at-first');
/** In the container of a group: its name. */
export const GROUP_NAME = token<string>('group-name');
/** In the container of a group: whether its deployment has others, too. */
export const ONE_OF_MANY = token<boolean>('one-of-many');
/** The limits of the transport; bound by `createNode`. */
export const LIMITS = token<TransportCapabilities>('limits');
/** Of parts besides the transport, each of which may bind it: the node warns before one of these certificates runs out. */
export const CERTIFICATES = token<Certificates>('certificates');
/** What a node logs with. Bound by the part `logger`. */
export const LOGGER = token<Logger>('logger');
/** How much of what happens `node.trace$` tells; `off` unless bound. */
export const TRACING = token<Tracing>('tracing');
/** What a node counts and measures. */
export const METRICS = token<Metrics>('metrics');
/** By default the memory of this process. */
export const MEMORY = token<Memory>('memory');
