/** One node of the durable actors benchmark. It runs the functions that its parent process requests. */
import { setImmediate as nextEventLoopTurn } from 'node:timers/promises';
import { colocated, logger, silentLogger, startNode } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { Room, streamingRequests } from './streaming.js';

export interface NodeSettings {
  readonly self: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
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
  setTimers(count: number) {
    for (let i = 0; i < count; i++) this.after(86_400_000).hit();
  }
}

const TIMERS_PER_ACTOR = 1000;

type Method = 'hit' | 'read' | 'hitAsync' | 'readAsync';

const { self, peers, directory } = JSON.parse(process.argv[2] as string) as NodeSettings;
const bank = durableActors({ actors: { Account, Room } });
const node = await startNode(
  { self, cluster: colocated(Object.keys(peers)) },
  tcpTransport({ listen: peers[self] as string, peers }),
  fileStorage({ directory }),
  logger({ ...silentLogger, error: (message) => console.error(self, message) }),
  bank,
);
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
  async createActors(count: number) {
    let next = 0;
    await concurrently(1000, async () => {
      while (next < count) await call(next++, 'hit');
    });
  },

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
