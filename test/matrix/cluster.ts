import { join } from 'node:path';
import type { Coordination } from '@synod/coordination';
import {
  actor,
  clock,
  type Group,
  type LogClient,
  logger,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  meter,
  type Part,
  type Partitioned,
  type PartitionedClient,
  type QueryOptions,
  type RegisterClient,
  random,
  service,
  tracing,
} from '@synod/core';
import type { ActorClass, DurableActor, DurableActors } from '@synod/durable-actors';
import { encrypted } from '@synod/encryption';
import { operator, recorder } from '@synod/operator';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import { threads } from '@synod/threads';
import { map } from 'rxjs';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { exportOf } from '../support/thread-module.js';
import type { Row } from './rows.js';

export interface Payment {
  readonly id: number;
  readonly amount: number;
}
export type Ledger = Group<LogClient<Payment, number, 'total' | 'time', number>>;

interface Groups extends Readonly<Record<`${Row['protocol']} ${Row['state']} ${1 | 2}`, Ledger>> {
  readonly parent: Part;
  readonly orders: Partitioned<PartitionedClient<Payment, number, 'total', number>>;
  readonly cells: Group<RegisterClient<string>>;
  readonly locks: Coordination;
  readonly actors: DurableActors<{ Tally: ActorClass<DurableActor & { state: { count: number }; add(): number; read(): number }> }>;
}

const MODULE = new URL('groups.js', import.meta.url);
export const GROUPS = await exportOf<Groups>(MODULE, 'default');
/** A database runs in the main thread, so it is not in that module. */
export const SHOP = sqliteDatabase();

export const KEYS = { current: 'k', keys: { k: new Uint8Array(32).fill(7) } };
/** The clocks of all nodes are ten years ahead. */
export const CLOCK_OFFSET_MS = 10 * 365 * 24 * 3_600_000;
/** Only a call that hangs reaches this deadline. */
export const LONG_DEADLINE = { deadline: 180_000 };

export const echo = actor<{ kind: 'ping' }, { kind: 'pong' }>({
  name: 'echo',
  behavior: (mailbox$) => mailbox$.pipe(map(({ from }) => ({ effect: 'send' as const, to: from, message: { kind: 'pong' as const } }))),
});

/** The output that the parts of a node have recorded since its last start. */
export class Observed {
  readonly log: string[] = [];
  readonly metrics = new Set<string>();
  readonly service: string[] = [];
  operatorUrl = '';
}

/** The nodes of one row, in this process. Each has every kind of part that a node accepts. */
export class Cluster extends RealTimeNodes {
  readonly observed = new Map<string, Observed>();
  version: 1 | 2 = 1;
  /** The total that the ledger must have. */
  total = 0;
  #payments = 0;
  readonly #memories = new Map<string, MemoryStorage>();

  constructor(
    readonly row: Row,
    private readonly directory: string,
  ) {
    super({ ids: [...'abcde'.slice(0, row.nodes)], parts: (id, network) => [memoryTransport(network), ...this.#partsOf(id)] });
  }

  get ledger(): Ledger {
    return GROUPS[`${this.row.protocol} ${this.row.state} ${this.version}`];
  }

  /** The groups that have a log, besides the ledger. */
  get otherLogs() {
    return this.row.groups === 'one' ? [] : [GROUPS.orders, GROUPS.locks, SHOP, GROUPS.actors];
  }

  /** In a row with threads, b is the only founder that has them: a cluster may mix both kinds, and each worker costs a load of all modules. */
  hasThreads(name: string): boolean {
    return this.row.threads && (name === 'b' || !this.ids.includes(name));
  }

  storageOf(name: string): Part {
    const directory = join(this.directory, name);
    const memory = this.#memories.get(name) ?? new MemoryStorage();
    this.#memories.set(name, memory);
    const plain = { file: () => fileStorage({ directory }), level: () => levelStorage({ directory }), memory: () => memoryStorage(memory) };
    return this.row.encryption ? encrypted(plain[this.row.storage](), KEYS) : plain[this.row.storage]();
  }

  #partsOf(self: string): readonly Part[] {
    const observed = new Observed();
    this.observed.set(self, observed);
    const log = (line: string): void => void observed.log.push(line);
    const note = (event: string) => async (): Promise<unknown> => observed.service.push(event);
    return [
      this.storageOf(self),
      this.ledger,
      ...this.otherLogs,
      ...(this.row.groups === 'one' ? [] : [GROUPS.cells]),
      ...(this.hasThreads(self) ? [threads(1, MODULE, { timeout: LONG_DEADLINE.deadline })] : []),
      GROUPS.parent,
      echo,
      logger({ debug: () => {}, info: log, warn: log, error: log }),
      clock(() => Date.now() + CLOCK_OFFSET_MS),
      random(Math.random),
      meter({ count: (name) => observed.metrics.add(name), duration: (name) => observed.metrics.add(name) }),
      tracing('rules'),
      service(() => ({ start: note('start'), leave: note('leave'), stop: note('stop') })),
      operator({ listen: '127.0.0.1:0', listening: (url) => (observed.operatorUrl = url) }),
      recorder(),
    ];
  }

  /** Pays 1 through a node, and resolves with the new total. */
  pay(name: string): Promise<number> {
    this.total += this.version === 1 ? 1 : 100;
    return this.node(name)
      .of(this.ledger)
      .submit({ id: this.#payments++, amount: 1 }, LONG_DEADLINE);
  }

  read(name: string, options?: QueryOptions): Promise<number> {
    return this.node(name)
      .of(this.ledger)
      .query('total', { ...LONG_DEADLINE, ...options });
  }
}
