import { setImmediate as nextEventLoopTurn } from 'node:timers/promises';
import {
  colocated,
  logger,
  MEMORY,
  type Node,
  type Part,
  RANDOM,
  replicated,
  SCHEDULER,
  silentLogger,
  startNode,
  WALL_CLOCK,
} from '@synod/core';
import { SimulatedNetwork } from '@synod/core/internal/simulation';
import { always, calm, SeededRandom, SimulatedDisk, VirtualScheduler } from '@synod/core/simulation';
import { TRANSPORT } from '@synod/core/transport';
import { logStorage } from '@synod/storage-file/log';
import { ContainerModule } from 'inversify';
import { Trace } from '../../../../packages/core/dist/simulation/trace.js';
import { DurableActor, durableActors } from '../../../../packages/durable-actors/dist/index.js';
import { recorder } from '../../../../packages/operator/dist/index.js';
import { startStoreOn } from '../../../../packages/redis-store/dist/start-store-node.js';
import { STORE_COMMANDS } from '../../../../packages/redis-store/dist/store/commands.js';

const IDS = ['a', 'b', 'c'];
const EPOCH_MS = Date.parse('2026-01-01');
const FIRST_ELECTION_MS = 2000;
/** Constant latencies, so that the counts do not depend on the random numbers that a node draws. */
const NETWORK = { ...calm, delay: always(0.1) };
const DISK = { read: always(0.02), write: always(0.02), sync: always(0.2), name: always(0.02) };
const SYNCS = ['sync', 'writeDurably', 'syncDirectory'];
const MAX_FRAME_BYTES = 16 << 20;
/** Time after a load in which the followers execute its last commands. */
const DRAIN_MS = 20;
const KEYS = 100;

interface Member {
  readonly node: Node;
  submit(serial: number): Promise<unknown>;
}

const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
const SET = STORE_COMMANDS.get('SET')!;

/** For each message in flight, the function that resumes its caller. */
const awaitedMessages = new Map<number, () => void>();

class Account extends DurableActor {
  state = { hits: 0, tags: ['new'] };

  write(): number {
    return ++this.state.hits;
  }
  async writeAsync(): Promise<number> {
    return this.write();
  }
  read(): number {
    return this.state.hits;
  }
  notify(serial: number): void {
    this.send(Account, `recipient ${serial % KEYS}`).receive(serial);
  }
  receive(serial: number): void {
    this.write();
    awaitedMessages.get(serial)?.();
    awaitedMessages.delete(serial);
  }
}

const bank = durableActors({ actors: { Account } });

type AccountStub = ReturnType<ReturnType<typeof bank.on>['Account']>;

/** The first command for each actor creates it. */
const actors =
  (call: (account: AccountStub, serial: number) => Promise<unknown>) =>
  async (self: string, parts: readonly Part[]): Promise<Member> => {
    const node = await startNode({ self, cluster: colocated(IDS) }, ...parts, bank);
    const submit = (serial: number): Promise<unknown> => {
      const account = node.of(bank).Account(`k${serial % KEYS}`);
      return serial < KEYS ? account.write() : call(account, serial);
    };
    return { node, submit };
  };

const APPLICATIONS = {
  async counter(self: string, parts: readonly Part[]): Promise<Member> {
    const node = await startNode({ self, cluster: colocated(IDS) }, ...parts, counter);
    const client = node.of(counter);
    return { node, submit: () => client.add(1) };
  },

  /** Like a deployed store, it has a flight recorder. Values vary in length. */
  async store(self: string, parts: readonly Part[]): Promise<Member> {
    const { node, client } = await startStoreOn({ protocol: 'multi-paxos' }, { self, cluster: colocated(IDS) }, ...parts, recorder());
    return { node, submit: (serial) => client.submit([{ command: SET, args: [`k${serial % KEYS}`, 'x'.repeat(64 - (serial % 31))] }]) };
  },

  'actor write': actors((account) => account.write()),
  'async actor write': actors((account) => account.writeAsync()),
  'actor read': actors((account) => account.read()),
  /** Includes the call that sends the message. */
  'actor message': actors((account, serial) =>
    Promise.all([new Promise<void>((resolve) => awaitedMessages.set(serial, resolve)), account.notify(serial)]),
  ),
};

export type Application = keyof typeof APPLICATIONS;

/** Three nodes on a simulated network and simulated disks, with closed-loop callers at the leader. */
export class VirtualLoad {
  readonly #scheduler = new VirtualScheduler();
  readonly #random = new SeededRandom(1);
  readonly #network = new SimulatedNetwork(
    this.#scheduler,
    this.#random.split('network'),
    new Trace(this.#scheduler),
    NETWORK,
    MAX_FRAME_BYTES,
  );
  #members: readonly Member[] = [];
  #syncs = 0;
  #serial = 0;

  static async start(application: Application): Promise<VirtualLoad> {
    const load = new VirtualLoad();
    load.#members = await load.#settle(Promise.all(IDS.map((id) => APPLICATIONS[application](id, load.#partsOf(id)))));
    load.#scheduler.runUntil(FIRST_ELECTION_MS);
    return load;
  }

  /** Returns the totals of all nodes since the start. */
  totals(): { readonly messages: number; readonly frames: number; readonly syncs: number } {
    const messages = this.#members.reduce((sum, { node }) => sum + node.status().handled, 0);
    return { messages, frames: this.#network.counts.sent, syncs: this.#syncs };
  }

  /** Returns a function that runs `rounds` commands for each caller. */
  prepare(callers: number, rounds: number): () => Promise<void> {
    const leader = this.#members.find(({ node }, i) => Object.values(node.status().groups)[0]?.leader === IDS[i]);
    if (leader === undefined) throw new Error('no node is the leader');
    const caller = async (): Promise<void> => {
      for (let round = 0; round < rounds; round++) await leader.submit(this.#serial++);
    };
    return async () => {
      await this.#settle(Promise.all(Array.from({ length: callers }, caller)));
      this.#scheduler.runUntil(this.#scheduler.now() + DRAIN_MS);
    };
  }

  /** Runs one event at a time, and all promise callbacks between events, until `promise` settles. */
  async #settle<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const onSettled = (): void => void (isSettled = true);
    promise.then(onSettled, onSettled);
    for (await nextEventLoopTurn(); !isSettled; await nextEventLoopTurn()) this.#scheduler.step();
    return promise;
  }

  #partsOf(id: string): readonly Part[] {
    const scheduler = this.#scheduler.child();
    const disk = new SimulatedDisk(id, this.#random.split(`disk ${id}`), undefined, DISK);
    disk.impair((operation) => {
      if (SYNCS.includes(operation)) this.#syncs++;
      return undefined;
    });
    const environment = new ContainerModule(({ bind }) => {
      bind(SCHEDULER).toConstantValue(scheduler);
      bind(WALL_CLOCK).toConstantValue({ now: () => EPOCH_MS + this.#scheduler.now() });
      bind(RANDOM).toConstantValue(this.#random.split(`node ${id}`));
      bind(MEMORY).toConstantValue({ isShort: () => false });
      bind(TRANSPORT).toConstantValue(this.#network.transport(id, scheduler));
    });
    return [environment, logger(silentLogger), logStorage({ disk: disk.mount(scheduler), segmentBytes: 1 << 20 })];
  }
}
