import { coordination } from '@synod/coordination';
import { group, type MultiPaxosSettings, multiPaxos, type Node, type Part, replicated, stateMachine } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { fastMode } from '@synod/fast-paxos';
import { sqliteDatabase } from '@synod/sqlite';
import { homeSite } from '../../../examples/fast-paxos-plugin/src/index.js';
import { protocolOf } from '../../../packages/redis-store/src/node-components.js';
import { ObservedMachine, PeerChannel } from '../../../packages/redis-store/src/server/peers/peer-channel.js';
import { storeGroup } from '../../../packages/redis-store/src/start-store-node.js';
import { call } from '../../redis-store/support/store.js';
import { FixedLimitFastMode } from '../../simulator/src/fixed-limit-fast-mode.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';

/** The programs through which a group is rolled: Multi-Paxos, Fast Paxos, and Fast Paxos with `homeSite`. */
export type Stage = 'classic' | 'fast' | 'home';

/** A product at one stage. */
export interface Product {
  readonly part: Part;
  prepare?(node: Node): Promise<unknown>;
  /** Makes a write, and returns a number that exceeds those of all earlier writes. */
  next(node: Node): Promise<number>;
  /** Adds `text` to the state. */
  fill?(node: Node, key: string, text: string): Promise<unknown>;
  /** Returns the length of the text that `fill` has added, from the replica of `node`. */
  filled?(node: Node, key: string): Promise<unknown>;
}

const LONG_DEADLINE = { deadline: 60_000 };

const protocolAt = (stage: Stage, settings?: MultiPaxosSettings) =>
  stage === 'classic' ? multiPaxos(settings) : fastPaxos({ ...settings, startedAs: 'multiPaxos' });
const pluginsAt = (stage: Stage) => (stage === 'home' ? [homeSite(['a', 'b'])] : []);

class Counter extends DurableActor {
  state = { count: 0, text: '' };

  add(): number {
    return ++this.state.count;
  }

  fill(text: string): void {
    this.state.text = text;
  }
}

export const actorsAt = (stage: Stage, settings?: MultiPaxosSettings) => {
  const part = durableActors({ actors: { Counter }, protocol: protocolAt(stage, settings) }, ...pluginsAt(stage));
  return {
    part,
    next: (node) => node.of(part).Counter('one', LONG_DEADLINE).add(),
    fill: (node, key, text) => node.of(part).Counter(key, LONG_DEADLINE).fill(text),
    filled: async (node, key) => (await node.of(part).Counter.state(key, LONG_DEADLINE))?.text.length,
  } satisfies Product;
};

export const sqliteAt = (stage: Stage, settings?: MultiPaxosSettings): Product => {
  const part = sqliteDatabase({ protocol: protocolAt(stage, settings) }, ...pluginsAt(stage));
  const run = async (node: Node, sql: string, ...values: string[]) => (await node.of(part).execute(sql, values, LONG_DEADLINE)).rows[0]?.n;
  return {
    part,
    prepare: async (node) => {
      await run(node, 'CREATE TABLE calls (n INTEGER PRIMARY KEY)');
      await run(node, 'CREATE TABLE texts (key TEXT, text TEXT)');
    },
    next: async (node) => Number(await run(node, 'INSERT INTO calls SELECT count(*) + 1 FROM calls RETURNING n')),
    fill: (node, key, text) => run(node, 'INSERT INTO texts VALUES (?, ?)', key, text),
    filled: (node, key) => run(node, 'SELECT length(text) AS n FROM texts WHERE key = ?', key),
  };
};

export const locksAt = (stage: Stage) => {
  const part = coordination({ protocol: protocolAt(stage) }, ...pluginsAt(stage));
  return { part, next: (node) => node.of(part).lock('one', async ({ token }) => token) } satisfies Product;
};

/** The store's group, with a policy that opens the fast path on three nodes. */
const fastStore = () =>
  group(
    'kv',
    protocolOf({ protocol: 'fast-paxos', startedAs: 'multi-paxos' }),
    stateMachine(() => new ObservedMachine(undefined, new PeerChannel())),
    fastMode((options) => new FixedLimitFastMode(options)),
  );

/** The store takes no plug-in, so its last two stages are the same. */
export const storeAt = (stage: Stage): Product => {
  const part = stage === 'classic' ? storeGroup({ protocol: 'multi-paxos' }) : fastStore();
  return { part, next: async (node) => Number((await node.of(part).submit([call('INCR', 'one')], LONG_DEADLINE))[0]) };
};

export const valueAt = (stage: Stage): Product => {
  const protocol = protocolAt(stage);
  const part = replicated({ protocol, initial: { count: 0 }, commands: { add: (value) => ++value.count } }, ...pluginsAt(stage));
  return { part, next: (node) => node.of(part).add(undefined, LONG_DEADLINE) };
};
