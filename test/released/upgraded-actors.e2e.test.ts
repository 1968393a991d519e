import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { directory, freePorts } from '../support/machine.js';
import { ReleasedBuild } from './released-build.js';

const NODES = ['a', 'b', 'c'];
const KEYS = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6'];
const PAYMENTS_PER_STEP = 12;
const PAYMENT_INTERVAL_MS = 50;
const CURRENT = new URL('../../', import.meta.url);

/** A process of `actors-node.js`. */
class ActorsNode {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (result: unknown) => void>();
  readonly #started = new Promise((resolve) => this.#waiting.set(0, resolve));
  readonly #failure: Promise<never>;
  #requests = 0;

  constructor(settings: object, onTurn: (turnId: string) => void) {
    this.#child = fork(new URL('actors-node.js', import.meta.url), [JSON.stringify(settings)]);
    this.#child.on('message', ({ id, result, turnId }: { id: number; result: unknown; turnId?: string }) =>
      turnId === undefined ? this.#waiting.get(id)?.(result) : onTurn(turnId),
    );
    this.#failure = once(this.#child, 'exit').then(([code]) => Promise.reject(new Error(`the node exited with ${code}`)));
    this.#failure.catch(() => {});
    onTestFinished(() => void this.#child.kill('SIGKILL'));
  }

  async ask<Result>(name: string, ...args: unknown[]): Promise<Result> {
    await Promise.race([this.#started, this.#failure]);
    const id = ++this.#requests;
    this.#child.send({ id, name, args });
    return Promise.race([new Promise((resolve) => this.#waiting.set(id, resolve)), this.#failure]) as Promise<Result>;
  }

  async stop(): Promise<void> {
    await this.ask('stop');
    this.#child.disconnect();
    await this.#failure.catch(() => {});
  }
}

test.each([
  ['0.6', '74f5653d', 1],
  ['0.7', 'b13e0776', 2],
  ['0.8', '935859d5', 3],
])(
  'durable actors of %s lose and double nothing in a rolling upgrade, and its client nodes work afterwards',
  async (_, commit, version) => {
    const released = ReleasedBuild.of(commit).url('/');
    const [data, ports] = [await directory(), await freePorts(NODES.length)];
    const peers = Object.fromEntries(NODES.map((self, i) => [self, `127.0.0.1:${ports[i]}`]));
    const turnIds: string[] = [];
    const start = (self: string, root: URL): ActorsNode => {
      const onDisk = (root === CURRENT || version > 1) && self !== 'c';
      return new ActorsNode({ root, self, peers, directory: `${data}/${self}`, onDisk, hasCallbacks: version > 1 }, (id) =>
        turnIds.push(id),
      );
    };
    const fileCounts = (): number[] =>
      NODES.map((self) => readdirSync(`${data}/${self}`, { recursive: true }).filter((name) => String(name).endsWith('.lmdb')).length);
    const members = NODES.map((self) => start(self, released));
    const clients = [start('old', released), start('new', CURRENT)];

    let [paid, isPaying] = [0, true];
    const paying = clients.map(async (client) => {
      for (let i = 0; isPaying; i++, paid++, await sleep(PAYMENT_INTERVAL_MS)) await client.ask('pay', KEYS[i % 6], KEYS[(i * 5) % 6]);
    });
    const morePayments = (): Promise<unknown> => {
      const target = paid + PAYMENTS_PER_STEP;
      return Promise.race([expect.poll(() => paid).toBeGreaterThan(target), ...paying]);
    };
    const replace = async (index: number, root: URL): Promise<void> => {
      await members[index]?.stop();
      await (members[index] = start(NODES[index] as string, root)).ask('stats');
      await morePayments();
    };

    await morePayments();
    for (const member of members) await expect.poll(() => member.ask('version')).toBe(version);
    expect(await clients[1]?.ask('remindOnce', 'keyed')).toBe('NEWER_VERSION');
    await replace(0, CURRENT);
    await replace(1, CURRENT);
    // Until the last member is upgraded, the others can return to the release.
    await replace(0, released);
    await replace(0, CURRENT);
    expect(await members[0]?.ask('version')).toBe(version);
    expect(fileCounts()).toEqual(version > 1 ? [1, 1, 0] : [0, 0, 0]);
    await replace(2, CURRENT);
    for (const member of members) await expect.poll(() => member.ask('version')).toBe(4);
    await expect.poll(fileCounts).toEqual([1, 1, 0]);
    await replace(1, CURRENT);
    isPaying = false;
    await Promise.all(paying);
    for (const node of [clients[1], members[0]]) await node?.ask('remindOnce', 'keyed');
    expect(await clients[0]?.ask('state', 'keyed')).toMatchObject({ timers: 1 });

    for (const client of clients) {
      await expect.poll(() => client.ask('stats')).toMatchObject({ messages: 0, timers: 0, deadLetters: 0 });
      const states = await Promise.all(KEYS.map((key) => client.ask<Record<string, number>>('state', key)));
      const totals = ['calls', 'messages', 'timers', 'callbacks'].map((field) =>
        states.reduce((sum, state) => sum + (state[field] ?? 0), 0),
      );
      expect(totals).toEqual([paid, paid, paid, version > 1 ? paid : 0]);
    }
    expect(new Set(turnIds).size).toBe(paid);
  },
);
