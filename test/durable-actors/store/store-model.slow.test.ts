import { deepStrictEqual, ok } from 'node:assert';
import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';
import type { Command } from '../../../packages/durable-actors/src/store/commands.js';
import { STORE_LIMITS } from '../../../packages/durable-actors/src/store/limits.js';
import { runQuery } from '../../../packages/durable-actors/src/store/queries.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';
import { DiskReplica } from './disk-replica.js';
import { shrinkLimits } from './shrink-limits.js';
import { MAX_CALL_LIFETIME_MS, StoreModel } from './store-model.js';
import { ACTORS, StoreWorkload } from './store-workload.js';

const STEPS = 400;
/** The steps after which everything is deleted, so that all mechanisms also run a second cycle. */
const WIPES = [STEPS / 2, STEPS - 1];
const MIN_HISTORIES = byTier(6, 400);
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
  'a snapshot is installed in a file',
  'an emptied history grows again',
];

const SITUATIONS_OF_VERSION_3 = [
  ...SITUATIONS_OF_VERSION_2,
  ...['due', 'backing off', 'dead'].map((status) => `a deletion ends a self-message that is ${status}`),
  'a turn is ahead of the log time',
  'a lone host outlasts its lease',
];

const SITUATIONS_AT_LIMITS = [
  'the dead letters are full',
  'a due timer stays pending',
  'a timer fires while other classes are at the limit',
  'a timer that is backing off becomes pending',
  'a timer that is waiting for room becomes pending',
];

/** The limits that affect no result. */
const SMALL_BATCHES = {
  residentMessageBytes: 1500,
  parkedCharacters: 20,
  minActorBytesToPack: 300,
  staleHeapBytes: 600,
  entriesPerPage: 4,
  snapshotChunkCharacters: 120,
  checkpointChunkBytes: 300,
  entriesPerAnswer: 3,
  bytesPerAnswer: 150,
  rowsPerWrite: 3,
  bytesPerWrite: 500,
  rowsPerRead: 3,
  cachedBytes: 900,
};

const SMALL_REPLICATED_LIMITS = {
  purgesPerOperation: 2,
  purgesPerStep: 3,
  firedPerStep: 2,
  deadLetters: 2,
  dueTimerBytes: 1000,
  dueTimerBytesPerClass: 500,
  suspendedTimerBytes: 500,
};

const readHistory = (store: ActorStore, actor: string): readonly string[] => {
  const entries: string[] = [];
  for (let next = 0; ;) {
    const page = runQuery(store.tables, ['history', actor, 'posts', next, null]);
    if (page.entries.length === 0) return entries;
    entries.push(...page.entries);
    next = page.from + page.entries.length;
  }
};

const observeStore = (store: ActorStore) => {
  const { actors, queues, hosts, calls } = store.tables;
  return {
    stats: store.query(['stats']),
    actors: ACTORS.map((actor) => ({
      state: actors.get(actor).state,
      entries: readHistory(store, actor),
      inbox: [...queues.inboxes.forActor(actor).values()].map(({ id, args, isDue, failures, reruns }) => [
        id,
        args,
        isDue,
        failures,
        reruns,
      ]),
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
      entries: model.histories.get(actor)?.entries ?? [],
      inbox: model
        .inboxOf(actor)
        .map(({ id, args, status, failures, lostSessions }) => [id, args, status === 'due', failures, lostSessions]),
      claims: model.claims.filter((claim) => claim.actor === actor).map(({ id }) => id),
    })),
    deadLetters: idsOf('dead').sort(),
    sessions: model.sessions.map(({ id, status }) => [id, status]),
    calls: new Map([...model.calls].map(([id, { record }]) => [id, record])),
  };
};

const textOf = (snapshot: Iterable<Uint8Array>): string => Buffer.concat([...snapshot]).toString();

/** The versions to which the log switches, by step. */
type Switches = Readonly<Record<number, 2 | 3 | 4>>;

/** Executes one random log on the model and on three replicas. One keeps restarting from its own snapshots, and one has a file. */
const runHistory = (random: SeededRandom, switches: Switches, onSituation: (name: string) => void): void => {
  const steady = new ActorStore();
  let restarted = new ActorStore();
  const onDisk = new DiskReplica(random.split('disk'), onSituation);
  const model = new StoreModel(onSituation, (message) => steady.tables.queues.findDueMessage(message.actor, message) !== undefined);
  const workload = new StoreWorkload(random, model, (actor) => steady.tables.actors.get(actor));
  const { command: codec } = steady.codecs;

  /** Returns true if the store has asked for it. */
  const advance = (index: number, time: number): boolean => {
    let steps = 0;
    for (; ; steps++) {
      const deadline = steady.deadline() ?? Number.POSITIVE_INFINITY;
      ok(
        deadline <= Math.max(model.latestDeadline, model.time),
        `step ${index}: the deadline ${deadline} is after ${model.latestDeadline}`,
      );
      for (const store of [restarted, onDisk.store]) deepStrictEqual(store.deadline(), steady.deadline());
      if (deadline > time) break;
      ok(steps < (STORE_LIMITS.firedPerStep < STEPS ? STEPS : 1), `step ${index}: the store asks to advance again`);
      for (const each of [steady, restarted, model]) each.advance(time);
      onDisk.execute((store) => store.advance(time));
    }
    model.time = time;
    return steps > 0;
  };

  const execute = (index: number, command: Command): void => {
    const { time } = model;
    const apply = (store: ActorStore) => store.apply(codec.decode(codec.encode(command)), { index, time });
    const result = apply(steady);
    deepStrictEqual({ index, command, results: result[2] }, { index, command, results: model.apply(command, time) });
    deepStrictEqual([apply(restarted), onDisk.execute(apply)], [result, result]);
  };

  const wipe = (index: number): void => {
    for (const command of workload.wipeCommands()) execute(index, command);
    advance(index, model.time + 2 * MAX_CALL_LIFETIME_MS);
    const keys = onDisk.storedKeys();
    const left = [steady, restarted, onDisk.store].map(({ tables }) => tables.bytes + tables.residentBytes);
    deepStrictEqual({ index, keys, left }, { index, keys: [], left: [0, 0, 0] });
  };

  for (let index = 0; index < STEPS; index++) {
    const time = workload.nextTime();
    const hasAdvanced = advance(index, time);
    const version = switches[index];
    if (version !== undefined) {
      for (const store of [steady, restarted]) store.switchTo(version, { index, time });
      onDisk.execute((store) => store.switchTo(version, { index, time }));
      model.version = version;
    } else if (!hasAdvanced || random.chance(700)) execute(index, workload.nextCommand());
    if (model.version > 1 && WIPES.includes(index)) wipe(index);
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

test('the model tests shrink every limit of the store', () => {
  expect(Object.keys({ ...SMALL_BATCHES, ...SMALL_REPLICATED_LIMITS }).sort()).toEqual(Object.keys(STORE_LIMITS).sort());
});

test.each<[string, (random: SeededRandom) => Switches, string[], Partial<typeof STORE_LIMITS>]>([
  ['in version 1', () => ({}), SITUATIONS, {}],
  ['in version 2', () => ({ 0: 2 }), SITUATIONS_OF_VERSION_2, SMALL_BATCHES],
  ['in version 3', () => ({ 0: 3 }), SITUATIONS_OF_VERSION_3, {}],
  ['at small limits', () => ({ 0: 4 }), SITUATIONS_AT_LIMITS, { ...SMALL_BATCHES, ...SMALL_REPLICATED_LIMITS }],
  [
    'across switches of the version',
    (random) => ({ [random.between(20, 100)]: random.pick([2, 2, 3] as const), [random.between(120, 300)]: 4 }),
    SITUATIONS,
    SMALL_BATCHES,
  ],
])('the store agrees with its model %s, also after restores from snapshots', (name, drawSwitch, situations, limits) => {
  shrinkLimits(limits);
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
