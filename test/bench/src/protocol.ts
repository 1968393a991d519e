import type { KvConfig, StorageName } from '../../../packages/redis-store/dist/config.js';
import type { BenchProtocol } from './agreements.js';
import type { BareLoop } from './bare-loop/index.js';
import type { Load, Measured } from './closed-loop.js';
import type { Language } from './connections/clients.js';
import type { DistantNode } from './distance/node.js';
import type { IdleCost, IdleNodeOptions } from './idle-node.js';
import type { SqliteNodeOptions, SqliteTask } from './sqlite/node.js';

/** What a process of the bench is to be; its first message. */
export type Assignment =
  | { readonly role: 'synod node'; readonly config: KvConfig; readonly id: string }
  | { readonly role: 'synod client'; readonly config: KvConfig; readonly bytes: number }
  | {
      readonly role: 'synod in one process';
      readonly protocol: BenchProtocol;
      readonly storage: StorageName;
      readonly directory: string;
      readonly bytes: number;
    }
  /** Clients of what listens at this port. */
  | { readonly role: 'connections'; readonly language: Language; readonly port: number; readonly bytes: number }
  | { readonly role: 'idle node'; readonly options: IdleNodeOptions }
  /** A node and its client, away from the others. */
  | { readonly role: 'distant node'; readonly options: DistantNode }
  | { readonly role: 'sqlite node'; readonly options: SqliteNodeOptions }
  | { readonly role: 'sqlite alone'; readonly directory: string; readonly bytes: number }
  | { readonly role: 'bare process'; readonly bare: BareLoop; readonly id: number }
  | { readonly role: 'bare loop in one process'; readonly bare: BareLoop };

/** `heartbeats` and `idle cost`: to an idle node. Tasks: to one with SQLite. */
export type Request = Assignment | { readonly run: Load } | SqliteTask | 'usage' | 'heartbeats' | 'idle cost';

export type Response =
  | 'ready'
  | { readonly measured: Measured }
  | { readonly usage: Usage }
  | { readonly heartbeats: number }
  | { readonly idleCost: IdleCost }
  | { readonly done: number }
  | { readonly failed: string };

/** What a process has used since it began. */
export interface Usage {
  readonly cpuMicroseconds: number;
  readonly rssBytes: number;
  /** The most that it has ever been. */
  readonly peakBytes: number;
}
