/** One node of the durable actors benchmark. It runs the functions that its parent process requests. */
import { setImmediate as nextEventLoopTurn } from 'node:timers/promises';
import { colocated, logger, silentLogger, startNode } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import type { DurableActorsStatus } from '@synod/durable-actors/internal';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { Room, streamingRequests } from './streaming.js';

export interface NodeSettings {
  readonly self: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
  readonly onDisk: boolean;
}

class Account extends DurableActor {
  state = { balance: 1000, sent: {}, received: {}, faults: 0, payments: [], bonuses: 0, hits: 0 };

  hit() {
    return ++this.state.hits;
  }
  read() {
    return this.state;
  }
  async hitAsync() {
    return this.hit();
  }
  async readAsync() {
    return this.read();
  }
  open() {
    this.hit();
    this.setTimers(1);
  }
  setTimers(count: number) {
    for (let i = 0; i < count; i++) this.after(86_400_000).hit();
  }
}

class Document extends DurableActor {
  state = { text: '' };

  write(bytes: number) {
    this.state.text = String(Math.random()).padEnd(bytes, 'x');
  }
  length() {
    return this.state.text.length;
  }
}

const TIMERS_PER_ACTOR = 1000;
const PROGRESS_ACTORS = 250_000;
const CACHED_DOCUMENTS = 20;

type Method = 'hit' | 'open' | 'read' | 'hitAsync' | 'readAsync';

const { self, peers, directory, onDisk } = JSON.parse(process.argv[2] as string) as NodeSettings;
const bank = durableActors({ actors: { Account, Document, Room }, onDisk, maxStoredBytes: Number.MAX_SAFE_INTEGER });
const node = await startNode(
  { self, cluster: colocated(Object.keys(peers)) },
  tcpTransport({ listen: peers[self] as string, peers }),
  fileStorage({ directory }),
  logger({ ...silentLogger, warn: (message) => console.error(self, message), error: (message) => console.error(self, message) }),
  bank,
);
let [elections, stateCopies] = [0, 0];
node.events$.subscribe(({ event }) => {
  elections += Number(event === 'leading');
  stateCopies += Number(event === 'snapshot transfer');
});
const call = (key: number, method: Method, deadline = 15_000): Promise<unknown> => node.of(bank).Account(`k${key}`, { deadline })[method]();
const concurrently = (callers: number, caller: () => Promise<void>) => Promise.all(Array.from({ length: callers }, caller));

const readCount = (): number => node.measures().counts.reduce((sum, { name, value }) => sum + (name.startsWith('reads.') ? value : 0), 0);

const requests = {
  ...streamingRequests(node.of(bank), readCount),

  ready: async () => void (await call(0, 'read', 300_000)),

  /** Calls random actors in a closed loop. */
  async load(method: Method, callers: number, keys: number, seconds: number) {
    const end = Date.now() + seconds * 1000;
    let [calls, longestMs] = [0, 0];
    await concurrently(callers, async () => {
      for (let startedAt = Date.now(); startedAt < end; startedAt = Date.now()) {
        await call(Math.floor(Math.random() * keys), method);
        longestMs = Math.max(longestMs, Date.now() - startedAt);
        calls++;
      }
    });
    return { calls, longestMs };
  },

  /** Creates actors, with one call each. */
  async createActors(count: number, method: Method = 'hit') {
    let [next, longestMs] = [0, 0];
    await concurrently(1000, async () => {
      while (next < count) {
        const [key, startedAt] = [next++, Date.now()];
        await call(key, method);
        longestMs = Math.max(longestMs, Date.now() - startedAt);
        if ((key + 1) % PROGRESS_ACTORS !== 0) continue;
        console.error(`created ${key + 1} actors; the longest call took ${longestMs} ms`);
        longestMs = 0;
      }
    });
  },

  /** Writes each of `count` documents once, or random ones for `seconds`. */
  async writeDocuments(count: number, bytes: number, seconds: number | null = null) {
    const end = Date.now() + (seconds ?? Number.POSITIVE_INFINITY) * 1000;
    let [calls, longestMs] = [0, 0];
    await concurrently(256, async () => {
      for (let startedAt = Date.now(); startedAt < end && (seconds !== null || calls < count); startedAt = Date.now()) {
        const key = seconds === null ? calls : Math.floor(Math.random() * count);
        calls++;
        await node.of(bank).Document(`k${key}`, { deadline: 60_000 }).write(bytes);
        longestMs = Math.max(longestMs, Date.now() - startedAt);
      }
    });
    return { calls, longestMs };
  },

  /** Calls a few documents, and at the same time random ones of all `count`, of which half are writes. */
  async mixDocuments(count: number, bytes: number, seconds: number) {
    const [end, electionsBefore] = [Date.now() + seconds * 1000, elections];
    const run = async (callers: number, keys: number) => {
      const [latenciesMs, errors]: [number[], string[]] = [[], []];
      await concurrently(callers, async () => {
        for (let startedAt = Date.now(); startedAt < end; startedAt = Date.now()) {
          const document = node.of(bank).Document(`k${Math.floor(Math.random() * keys)}`);
          await (Math.random() < 0.5 ? document.write(bytes) : document.length()).catch((error) => errors.push(error.code));
          latenciesMs.push(Date.now() - startedAt);
        }
      });
      latenciesMs.sort((a, b) => a - b);
      return {
        calls: latenciesMs.length,
        p99Ms: latenciesMs[Math.floor(0.99 * latenciesMs.length)],
        longestMs: latenciesMs.at(-1),
        errors,
      };
    };
    const [cached, random] = await Promise.all([run(8, CACHED_DOCUMENTS), run(64, count)]);
    return { cached, random, elections: elections - electionsBefore, stateCopies, majorFaults: process.resourceUsage().majorPageFault };
  },

  /** Returns the number of actors in this node's own replica. */
  storedActors: async () => (node.status().groups.actors?.durableActors as DurableActorsStatus | undefined)?.actors ?? 0,

  stop: () => node.stop(),

  async setTimers(count: number) {
    for (let done = 0; done < count; done += TIMERS_PER_ACTOR)
      await node
        .of(bank)
        .Account(`k${done}`, { deadline: 15_000 })
        .setTimers(Math.min(TIMERS_PER_ACTOR, count - done));
  },

  async usage() {
    const { user, system } = process.cpuUsage();
    return { cpuSeconds: (user + system) / 1e6 };
  },

  async liveBytes() {
    // Buffers are freed after the collection that finds them.
    for (let i = 0; i < 3; i++) await nextEventLoopTurn(globalThis.gc?.());
    const { heapUsed, external, rss } = process.memoryUsage();
    return { heapUsed, external, rss };
  },
};

export type Requests = typeof requests;

process.on('disconnect', () => process.exit());
process.on('message', async ([id, name, ...args]: [number, keyof Requests, ...never[]]) =>
  process.send?.([id, { result: await (requests[name] as (...args: never[]) => unknown)(...args) }]),
);
process.send?.([0]);
