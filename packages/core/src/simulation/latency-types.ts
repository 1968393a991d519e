import type { ContainerModule } from 'inversify';
import type { Observable } from 'rxjs';
import type { ClientProvider } from '../api/node.js';
import type { GroupStatus } from '../status/group-status.js';
import type { Group } from '../wiring/group.js';
import type { Topology } from '../wiring/topology.js';
import type { NodeParts } from './host.js';
import type { SeededRandom } from './seeded-random.js';

/** Round trips in ms: one for all links, a table that names each pair of nodes in either order, or a function of two nodes. */
export type RoundTrips = number | Readonly<Record<string, Readonly<Record<string, number>>>> | ((one: string, other: string) => number);

/**
 * A source of writes. With `perSecond`, it writes at random moments, without waiting for results. With `pauseMs`, it waits for each result,
 * and then pauses for a random time with that mean. A node outside the cluster is a client.
 */
export type Caller =
  | { readonly node: string; readonly perSecond: number; readonly pauseMs?: never }
  | { readonly node: string; readonly pauseMs: number; readonly perSecond?: never };

/** The options of `compareLatency`. */
export interface LatencyComparison<Client, Name extends string> {
  readonly cluster: Topology;
  readonly roundTripMs: RoundTrips;
  /** The alternatives, by name: a value, a group, or another part with a client. Place each one's leader with `election`. */
  readonly candidates: Readonly<Record<Name, Group<Client> | ClientProvider<Client>>>;
  /** Makes one write at `node`. */
  write(client: Client, node: string, random: SeededRandom): PromiseLike<unknown> | Observable<unknown>;
  readonly callers: readonly Caller[];
  /** The time in which the measured writes start. Default: 20,000. */
  readonly durationMs?: number;
  /** The time for which the callers write before that. Default: 2,000. */
  readonly warmUpMs?: number;
  /** Default: 1. */
  readonly seed?: number;
  /** The max share by which a message takes longer than half its round trip. Default: 0. */
  readonly jitter?: number;
  /** The bandwidth of each link. Default: unlimited. */
  readonly mbitPerSecond?: number | undefined;
  /** Default: memory, which takes no time. */
  readonly storage?: (parts: NodeParts) => ContainerModule;
  /** The duration of a sync on the disk that `storage` uses. Default: 0. */
  readonly syncMs?: number;
  /** True gives the nodes the ordered broadcast that Speculative Paxos uses. It takes half of the longest round trip. */
  readonly broker?: boolean;
}

/** The number of measured writes, and their latencies in ms. */
export interface Latency {
  readonly writes: number;
  readonly mean: number;
  readonly median: number;
  readonly p99: number;
}

/** The latency of all writes of one candidate. */
export interface LatencyResult extends Latency {
  /** The latency at each node that has written. */
  readonly byNode: Readonly<Record<string, Latency>>;
  /** The status of the candidate's group at its leader when the measurement ends, if it has one. */
  readonly leaderStatus: GroupStatus | undefined;
}
