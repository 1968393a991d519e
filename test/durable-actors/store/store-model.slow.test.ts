import { deepStrictEqual, ok } from 'node:assert';
import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';
import { DiskReplica } from './disk-replica.js';
import { StoreModel } from './store-model.js';
import { ACTORS, StoreWorkload } from './store-workload.js';

const STEPS = 400;
const MIN_HISTORIES = byTier(12, 400);
/** Further histories run until every listed situation has occurred. */
const MAX_HISTORIES = 1000;

const SITUATIONS = [
  'an actor is re-created',
  'the tombstone of a re-created actor is purged',
  'a turn misses the whole life of an actor',
  'a call is retried around its deadline',
  'a full inbox refuses a turn',
  'a full store refuses a turn',
  'timers of one actor are due together',
  'a dead letter is retried',
  'a dead timer is cancelled',
];

const SITUATIONS_OF_VERSION_2 = [
  ...SITUATIONS,
  'a message sends to a full inbox',
  'a message resumes after waiting for room',
  'a full store purges a tombstone early',
  'a tombstone expires without a command',
  'a claim alone rejects a commit',
  'an exclusive turn outlives its call',
  'an exclusive turn outlives a tombstone',
  'an ended session claims an actor',
  'a delayed join is refused',
  'two leases expire together',
  'a message is blamed',
  'a call is blamed',
  'all rows are in the file',
  'a crash interrupts a write',
];

const observeStore = (store: ActorStore) => {
  const { actors, queues, hosts, calls } = store.tables;
  return {
    stats: store.query(['stats']),
    actors: ACTORS.map((actor) => ({
      state: actors.get(actor).state,
      inbox: [...queues.inboxes.forActor(actor).values()].map(({ id, isDue, failures, reruns }) => [id, isDue, failures, reruns]),
      claims: hosts.claimsOn(actor).map(({ id }) => id),
    })),
    deadLetters: queues.deadLetters
      .all()
      .map(({ id }) => id)
      .sort(),
    sessions: [...hosts.sessions.values()].map(({ id, status }) => [id, status]),
    calls: new Map([...calls.buckets.values()].flatMap(({ records }) => [...records])),
  };
};

const observeModel = (model: StoreModel): ReturnType<typeof observeStore> => {
  const idsOf = (wanted: string): string[] => model.messages.filter(({ status }) => status === wanted).map(({ id }) => id);
  return {
    stats: {
      actors: model.states.size,
      messages: ACTORS.flatMap((actor) => model.inboxOf(actor)).length,
      timers: idsOf('pending timer').length,
      deadLetters: idsOf('dead').length,
      bytes: model.bytes,
    },
    actors: ACTORS.map((actor) => ({
      state: model.states.get(actor),
      inbox: model.inboxOf(actor).map(({ id, status, failures, lostSessions }) => [id, status === 'due', failures, lostSessions]),
      claims: model.claims.filter((claim) => claim.actor === actor).map(({ id }) => id),
    })),
    deadLetters: idsOf('dead').sort(),
    sessions: model.sessions.map(({ id, status }) => [id, status]),
    calls: new Map([...model.calls].map(([id, { record }]) => [id, record])),
  };
};

const textOf = (snapshot: Iterable<Uint8Array>): string => Buffer.concat([...snapshot]).toString();

/** Executes one random log on the model and on three replicas. One keeps restarting from its own snapshots, and one has a file. */
const runHistory = (random: SeededRandom, switchesAt: number, onSituation: (name: string) => void): void => {
  const steady = new ActorStore();
  let restarted = new ActorStore();
  const onDisk = new DiskReplica(random.split('disk'), onSituation);
  const model = new StoreModel(onSituation, (message) => steady.tables.queues.findDueMessage(message.actor, message) !== undefined);
  const workload = new StoreWorkload(random, model, (actor) => steady.tables.actors.get(actor));
  const { command: codec } = steady.codecs;

  for (let index = 0; index < STEPS; index++) {
    const time = workload.nextTime();
    const deadline = steady.deadline() ?? Number.POSITIVE_INFINITY;
    ok(deadline <= Math.max(model.latestDeadline, model.time), `step ${index}: the deadline ${deadline} is after ${model.latestDeadline}`);
    for (const store of [restarted, onDisk.store]) deepStrictEqual(store.deadline(), steady.deadline());
    if (deadline <= time) {
      for (const each of [steady, restarted, model]) each.advance(time);
      onDisk.execute((store) => store.advance(time));
      ok((steady.deadline() ?? Number.POSITIVE_INFINITY) > time, `step ${index}: the store asks to advance again`);
    }
    model.time = time;

    if (index === switchesAt) {
      for (const store of [steady, restarted]) store.versions.switchTo(2, { index, time });
      onDisk.execute((store) => store.switchTo(2, { index, time }));
      model.version = 2;
    } else if (deadline > time || random.chance(700)) {
      const command = workload.nextCommand();
      const apply = (store: ActorStore) => store.apply(codec.decode(codec.encode(command)), { index, time });
      const result = apply(steady);
      deepStrictEqual({ index, command, results: result[2] }, { index, command, results: model.apply(command, time) });
      deepStrictEqual([apply(restarted), onDisk.execute(apply)], [result, result]);
    }
    onDisk.disturb(steady);
    const expected = { index, ...observeModel(model) };
    for (const store of [steady, onDisk.store]) deepStrictEqual({ index, ...observeStore(store) }, expected);

    if (!random.chance(50)) continue;
    const snapshot = restarted.snapshot();
    restarted = new ActorStore();
    restarted.restore(snapshot);
    deepStrictEqual(textOf(restarted.snapshot()), textOf(steady.snapshot()));
    deepStrictEqual(observeStore(restarted), observeStore(steady));
  }
};

test.each<[string, (random: SeededRandom) => number, string[]]>([
  ['in version 1', () => STEPS, SITUATIONS],
  ['in version 2', () => 0, SITUATIONS_OF_VERSION_2],
  ['across the switch to version 2', (random) => random.between(20, STEPS / 2), SITUATIONS_OF_VERSION_2],
])('the store agrees with its model %s, also after restores from snapshots', (name, drawSwitch, situations) => {
  const missing = new Set(situations);
  for (let i = 0; i < (missing.size > 0 ? MAX_HISTORIES : MIN_HISTORIES); i++) {
    const seed = FIRST_SEED + i;
    const random = new SeededRandom(seed).split(name);
    try {
      runHistory(random, drawSwitch(random), (situation) => missing.delete(situation));
    } catch (error) {
      throw Object.assign(error as Error, { message: `seed ${seed}: ${(error as Error).message}` });
    }
  }
  expect([...missing]).toEqual([]);
});
