import { median } from '../report.js';

export const SECTION_NAMES = [
  'products',
  'etcd',
  'rivals',
  'actors',
  'restate',
  'transports',
  'networks',
  'watches',
  'failover',
  'overload',
  'pauses',
] as const;
export type SectionName = (typeof SECTION_NAMES)[number];

export const CALLERS = [1, 16, 64, 256] as const;
export const READERS = [1, 64] as const;
export const DELAYS_MS = [0, 1, 30] as const;
/** The number of callers that measure the throughput of each transport, and at each network delay. */
export const NETWORK_CALLERS = 64;
/** Longer than the five seconds after which a session counts as idle. */
export const IDLE_SECONDS = 6;

export const STORE = 'Synod store';
export const ACTORS = 'Durable actors';
export const REPLICATED = '`replicated`';
export const MULTI_PAXOS = '`multiPaxos`, TCP';
export const PLAIN_SQLITE = 'SQLite, unreplicated';
export const FAILURES = {
  crash: 'Its process exits',
  hang: 'Its machine stops responding',
  ownNatsServer: 'Its NATS server stops responding, and no other node uses it',
  sharedNatsServer: "Its NATS server stops responding, and the caller's node also uses it",
} as const;
export const WATCH_ROWS = { write: 'Write', read: 'Read', emission: 'From the start of a write to its watch' } as const;
export const TRANSPORT_LABELS = { tcp: 'TCP', zmq: 'ZeroMQ', nats: 'NATS' } as const;
export type TransportName = keyof typeof TRANSPORT_LABELS;

/** One measurement of one system under one load. */
export interface Point {
  readonly system: string;
  readonly callers: number;
  readonly isRead?: boolean;
  readonly isAfterIdle?: boolean;
  readonly delayMs?: number;
  readonly transport?: TransportName;
  /** The number of watches that the caller's node holds. */
  readonly watches?: number;
  readonly perSecond: number;
  readonly p50ms: number;
  readonly p99ms: number;
  readonly longestMs?: number;
  /** The size of the state, the duration, and further figures of a run at a fixed rate. */
  readonly entries?: number;
  readonly seconds?: number;
  readonly p999ms?: number;
  readonly failed?: number;
  readonly elections?: number;
  readonly forcedCollections?: number;
  /** The rate at which calls started, of which `perSecond` succeeded. `isAfterOverload` marks the return to the lowest rate. */
  readonly offeredPerSecond?: number;
  readonly isAfterOverload?: boolean;
  /** The rate relative to TCP's, and to the bare library's, in the same round. */
  readonly ofTcp?: number;
  readonly ofBare?: number;
}

/** Merges the rounds of each load into one point, which has the median of each figure. */
export const mediansOf = (points: readonly Point[]): readonly Point[] => {
  const loads = new Map<string, Point[]>();
  for (const point of points) {
    const load = JSON.stringify([point.system, point.callers, point.isRead, point.isAfterIdle, point.delayMs, point.watches]);
    loads.set(load, [...(loads.get(load) ?? []), point]);
  }
  return [...loads.values()].map((rounds) => {
    const figures = (['perSecond', 'p50ms', 'p99ms', 'ofTcp', 'ofBare'] as const).filter((figure) => rounds[0]![figure] !== undefined);
    return { ...rounds[0]!, ...Object.fromEntries(figures.map((figure) => [figure, median(rounds.map((round) => round[figure]!))])) };
  });
};

export interface Results extends Partial<Record<SectionName, readonly Point[]>> {
  /** The version of Synod that was measured. */
  readonly version: string;
  /** A sentence about the hardware and the settings. */
  readonly method?: string;
  /** A sentence about the hardware of the section `pauses`, which has other settings. */
  readonly pausesMethod?: string;
  /** The same for the section `overload`. */
  readonly overloadMethod?: string;
}
