import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import type { ActorError, DurableActorsClient, DurableActorsOptions } from '@synod/durable-actors';
import { expect } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Nodes, type Packages, withNodes } from './data-set.js';

const MINUTE_MS = 60_000;
const YEAR_MS = 365 * 24 * 60 * MINUTE_MS;
/** The nodes' clocks show these times, so that the same timers and retries are due whenever the test runs. */
const WRITTEN_AT = Date.UTC(2026, 0, 1, 12);
const READ_AT = WRITTEN_AT + 60 * MINUTE_MS;
/** Each actor exists twice, with the place of its writes as its key. */
const PLACES = ['snapshot', 'log'] as const;

/** Release 0.6 has no histories, callbacks or tasks. */
const hasHistories = (packages: Packages): boolean => 'history' in packages['durable-actors'];
/** Returns the newest version of the store that a release writes. Version 3 came with `autoJoin`, in 0.8, and 4 with `remoteActors`. */
const storeVersionOf = (packages: Packages): number =>
  'remoteActors' in packages['durable-actors'] ? 4 : 'autoJoin' in packages.core ? 3 : hasHistories(packages) ? 2 : 1;
/** Time in ms in which a task passes its first probation, and its host renews its lease afterwards. */
const PROBATION_MS = 4000;

/** While the data are written, some messages fail and tasks hang. When they are read, both succeed. */
const classesOf = (packages: Packages, isWriting: boolean) => {
  const { actorContext, DurableActor, history } = packages['durable-actors'];

  class Box extends DurableActor {
    state: { content?: unknown } = { content: null };

    put(content: unknown) {
      this.state.content = content;
    }
  }

  class Inbox extends DurableActor {
    state = { items: [] as string[] };

    take(item: string) {
      if (isWriting && item === 'fails') throw Object.assign(new Error('not now'), { code: 'NOT_NOW' });
      return this.state.items.push(item);
    }
  }

  class Sender extends DurableActor {
    post(to: string) {
      for (const item of ['first', 'fails', 'last']) this.send(Inbox, to).take(item);
    }
  }

  class Alarm extends DurableActor {
    state = { rings: [] as unknown[] };

    set() {
      this.after(10 * MINUTE_MS, 'due').ring('replaced');
      this.after(30 * MINUTE_MS, 'due').ring(new Set(['due']));
      this.after(20 * MINUTE_MS, 'cancelled').ring('cancelled');
      this.after(100 * YEAR_MS, 'far').ring('far');
    }
    cancel(name: string) {
      this.cancelTimer(name);
    }
    ring(what: unknown) {
      this.state.rings.push(what);
    }
  }

  class Room extends DurableActor {
    state = { outcomes: [] as string[] };
    readonly posts = hasHistories(packages) ? history<unknown>(this, 'posts', { maxEntries: 3 }) : (undefined as never);
    readonly ctx = hasHistories(packages) ? actorContext(this) : (undefined as never);

    open() {
      for (const post of ['trimmed', 'kept', new Map([[1, 2n]])]) this.posts.append(post);
      this.send(Inbox, `${this.key} request`, { onResult: 'answered', onError: 'failed', context: 'request' }).take('fails');
      this.ctx.startTask('work', { onResult: 'answered', context: 'task' }).work(7);
    }
    async work(result: number) {
      await this.ctx.call.markStarted();
      if (isWriting) await sleep(MINUTE_MS, undefined, { signal: this.signal });
      return result;
    }
    markStarted() {
      if (this.posts.next === 3) this.posts.append('started');
    }
    answered(result: number, context: string) {
      this.state.outcomes = [...this.state.outcomes, `${context} ${result}`].sort();
    }
    failed(error: ActorError, context: string) {
      this.state.outcomes.push(`${context} ${error.code}`);
    }
    entries() {
      return { first: this.posts.first, entries: this.posts.read() };
    }
  }

  /** In version 3 of the store, its callbacks overtake its last message to itself. One callback and that message stay pending. */
  class Saga extends DurableActor {
    state = { time: 0, steps: [] as string[] };
    readonly ctx = hasHistories(packages) ? actorContext(this) : (undefined as never);

    start() {
      this.state.time = this.ctx.now;
      for (const name of ['first', 'second']) this.send(Saga, this.key, { onResult: 'confirmed' }).step(name);
      this.send(Saga, this.key).step('last');
    }
    startWaiting() {
      this.ctx.startTask('wait', { onResult: 'confirmed' }).wait();
    }
    async wait() {
      if (isWriting) await sleep(MINUTE_MS, undefined, { signal: this.signal });
      return 'task';
    }
    step(name: string) {
      if (isWriting && (name === 'last' || name === 'second confirmed')) throw new Error('not now');
      this.state.steps = [...this.state.steps, name].sort();
      return name;
    }
    confirmed(name: string) {
      this.step(`${name} confirmed`);
    }
  }

  /** Its calls have idempotency keys. Synod refuses a function as a result, which leaves the key reserved with its `turnId`. */
  class Till extends DurableActor {
    state = { payments: [] as string[] };

    pay(name: string, _details: unknown): unknown {
      if (isWriting && name === 'thrown') throw Object.assign(new Error('declined'), { code: 'DECLINED' });
      this.state.payments.push(name);
      return isWriting && name === 'refused' ? () => {} : this.turnId;
    }
  }

  return { Box, Inbox, Sender, Alarm, Room, Saga, Till };
};

const partOf = (packages: Packages, isWriting: boolean, options: Omit<DurableActorsOptions<never>, 'actors'> = {}) =>
  packages['durable-actors'].durableActors({ actors: classesOf(packages, isWriting), ...options });

const clockFrom = ({ core }: Packages, time: number) => {
  const offset = time - Date.now();
  return core.clock(() => Date.now() + offset);
};

const hasVersion = (nodes: Nodes, version: number): boolean =>
  nodes.every((node) => Number(node.status().groups.actors?.version) >= version);

const EVERY_TYPE = {
  text: 'Zoë 日本 😀',
  map: new Map<unknown, unknown>([['one', new Set([1, 'two'])]]).set(2, new Date(0)),
  floats: Float64Array.of(0.1, Number.NEGATIVE_INFINITY),
  big: -(2n ** 62n),
  nothing: undefined,
};

type Actors = DurableActorsClient<ReturnType<typeof classesOf>>;
const KEPT_KEYS = ['returned', 'thrown', 'refused'];

/** Resolves with the result of a keyed call, or with the code of its error. */
const pay = (actors: Actors, till: string, idempotencyKey: string, details: unknown = EVERY_TYPE): Promise<unknown> =>
  actors
    .Till(till, { ...LONG_DEADLINE, idempotencyKey })
    .pay(idempotencyKey, details)
    .catch(({ code }) => code);

/** Durable actors with every kind of pending work, in snapshots and in logs that end as after a crash. */
export const actorData = (options: { readonly onDisk?: true } = {}): DataSet => ({
  needs: ['core', 'durable-actors', 'storage-file'],

  async write(packages, directory) {
    const version = storeVersionOf(packages);
    const common = [clockFrom(packages, WRITTEN_AT), packages.core.logger(packages.core.silentLogger)];
    const keepingKeys = (idempotencyRetention: number) => ({ ...options, ...(version > 3 && { idempotencyRetention }) });
    if (version > 2) {
      // A task that meets a crash after its probation is pardoned, which the later snapshots record.
      const part = partOf(packages, true, { ...options, drainTimeout: 1 });
      await withNodes(packages, { directory, crashes: true, parts: [part, ...common] }, async (nodes) => {
        await nodes[0].of(part).stats(LONG_DEADLINE);
        await expect.poll(() => hasVersion(nodes, version)).toBe(true);
        await nodes[0].of(part).Saga('pardoned', LONG_DEADLINE).startWaiting();
        await sleep(PROBATION_MS);
      });
    }
    for (const [i, place] of PLACES.entries()) {
      const crashes = place === 'log';

      // With one attempt, the failing message becomes a dead letter, and releases the next one.
      const impatient = partOf(packages, true, {
        ...keepingKeys(30 * MINUTE_MS),
        maxAttempts: 1,
        ...(hasHistories(packages) && { drainTimeout: 1 }),
      });
      await withNodes(packages, { directory, crashes, parts: [impatient, ...common] }, async (nodes) => {
        const actors = nodes[0].of(impatient);
        await actors.stats(LONG_DEADLINE);
        if (hasHistories(packages)) await expect.poll(() => hasVersion(nodes, version)).toBe(true);
        await actors.Box(`${place} json`, LONG_DEADLINE).put({ list: [1, 2.5, null, '"'] });
        await actors.Box(`${place} types`, LONG_DEADLINE).put(EVERY_TYPE);
        await actors.Box(`${place} deleted`, LONG_DEADLINE).put(1);
        await actors.Box.delete(`${place} deleted`, LONG_DEADLINE);
        if (version > 3) await pay(actors, place, 'expired');
        await actors.Alarm(place, LONG_DEADLINE).set();
        await actors.Alarm(place, LONG_DEADLINE).cancel('cancelled');
        await actors.Sender(place, LONG_DEADLINE).post(`${place} dead letter`);
        await expect.poll(() => actors.Inbox.state(`${place} dead letter`)).toEqual({ items: ['first', 'last'] });
        expect(await actors.stats(LONG_DEADLINE)).toMatchObject({ deadLetters: i + 1 });
      });

      // With a long backoff, it holds back the next one.
      const backoff = { minBackoff: 20 * MINUTE_MS, maxBackoff: 20 * MINUTE_MS };
      const patient = partOf(packages, true, {
        ...keepingKeys(120 * MINUTE_MS),
        ...backoff,
        ...(hasHistories(packages) && { drainTimeout: 1 }),
      });
      await withNodes(packages, { directory, crashes, parts: [patient, ...common] }, async (nodes) => {
        const actors = nodes[1].of(patient);
        await actors.Sender(place, LONG_DEADLINE).post(`${place} waiting`);
        await expect.poll(() => actors.Inbox.state(`${place} waiting`)).toEqual({ items: ['first'] });
        if (hasHistories(packages)) {
          await actors.Room(place, LONG_DEADLINE).open();
          await expect.poll(() => actors.Room(place, LONG_DEADLINE).entries()).toMatchObject({ first: 1 });
        }
        if (version > 2) {
          for (const key of [place, `${place} deleted`]) {
            await actors.Saga(key, LONG_DEADLINE).start();
            await expect.poll(() => actors.Saga.state(key)).toMatchObject({ steps: ['first', 'first confirmed', 'second'] });
          }
          // This ends the pending messages too, which would otherwise create the actor again when the data are read.
          await actors.Saga.delete(`${place} deleted`, LONG_DEADLINE);
        }
        if (version > 3) for (const key of KEPT_KEYS) await pay(actors, place, key);
        // No call reports the failed attempts, so give them time to reach the log.
        await sleep(1000);
        await Promise.all(nodes.map((node) => node.of(patient).stats(LONG_DEADLINE)));
      });
    }
  },

  read(packages, directory) {
    const part = partOf(packages, false, options);
    return withNodes(packages, { directory, parts: [part, clockFrom(packages, READ_AT)] }, async (nodes) => {
      const actors = nodes[2].of(part);
      const settled = (timers: number) => expect.poll(() => actors.stats(LONG_DEADLINE)).toMatchObject({ messages: 0, timers });
      await settled(PLACES.length);
      const letters = await actors.deadLetters.list();
      for (const { id } of letters) await actors.deadLetters.retry(id);
      for (const place of PLACES) await actors.Alarm(place, LONG_DEADLINE).cancel('far');
      await settled(0);

      const lines = letters.map(({ from, to, method, args, error }) => ['dead letter', from, to, method, args, error.code] as unknown[]);
      for (const name of ['Box', 'Inbox', 'Alarm', 'Room', 'Saga'] as const)
        for (const key of await actors[name].keys({ limit: 100 })) {
          lines.push([name, key, await actors[name].state(key, LONG_DEADLINE)]);
          if (name === 'Room') lines.push([name, key, await actors.Room(key, LONG_DEADLINE).entries()]);
        }
      for (const till of await actors.Till.keys()) {
        for (const key of KEPT_KEYS) lines.push(['Till', till, key, await pay(actors, till, key)]);
        expect(await pay(actors, till, 'returned', 'other details')).toBe('IDEMPOTENCY_KEY_REUSED');
        await pay(actors, till, 'expired');
        expect(await actors.Till.state(till, LONG_DEADLINE)).toEqual({ payments: ['expired', 'returned', 'refused', 'expired'] });
      }
      return { lines: lines.map((line) => inspect(line, { depth: null, compact: true, breakLength: Number.POSITIVE_INFINITY })).sort() };
    });
  },
});
