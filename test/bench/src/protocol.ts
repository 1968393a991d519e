import type { KvConfig, StorageName } from '../../../packages/redis-store/dist/config.js';
import type { BenchProtocol } from './agreements.js';
import type { BareLoop } from './bare-loop/index.js';
import type { Load, Measured } from './closed-loop.js';
import type { Language } from './connections/clients.js';
import type { DistantNode } from './distance/node.js';
import type { IdleCost, IdleNodeOptions } from './idle-node.js';
import type { LibraryNodeOptions, PauseCauses } from './publish/library-node.js';
import type { SqliteNodeOptions, SqliteTask } from './sqlite/node.js';

/** The role of a worker process, which is its first message. */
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
  /** Clients of the server at this port. */
  | { readonly role: 'connections'; readonly language: Language; readonly port: number; readonly bytes: number }
  | { readonly role: 'idle node'; readonly options: IdleNodeOptions }
  /** A node and its client, away from the others. */
  | { readonly role: 'distant node'; readonly options: DistantNode }
  | { readonly role: 'library node'; readonly options: LibraryNodeOptions }
  | { readonly role: 'sqlite node'; readonly options: SqliteNodeOptions }
  | { readonly role: 'sqlite alone'; readonly directory: string; readonly bytes: number }
  | { readonly role: 'bare process'; readonly bare: BareLoop; readonly id: number }
  | { readonly role: 'bare loop in one process'; readonly bare: BareLoop };

/** `heartbeats` and `idle cost` are for an idle node, tasks for a node with SQLite, and the last three for a library node. */
export type Request =
  | Assignment
  | { readonly run: Load }
  | SqliteTask
  | 'usage'
  | 'heartbeats'
  | 'idle cost'
  | 'is leader'
  | 'pause causes'
  | { readonly delayMs: number };

export type Response =
  | 'ready'
  | { readonly measured: Measured }
  | { readonly usage: Usage }
  | { readonly heartbeats: number }
  | { readonly idleCost: IdleCost }
  | { readonly isLeader: boolean }
  | { readonly pauseCauses: PauseCauses }
  | { readonly done: number }
  | { readonly failed: string };

/** The resources that a process has used since its start. */
export interface Usage {
  readonly cpuMicroseconds: number;
  readonly rssBytes: number;
  /** The peak value. */
  readonly peakBytes: number;
}
