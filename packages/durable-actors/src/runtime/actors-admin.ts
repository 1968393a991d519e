import { ConfigurationError, RefusedError, StoppedError } from '@synod/core';
import { firstValueFrom, timer } from 'rxjs';
import { DELETE_METHOD } from '../api/registered-class.js';
import { type ActorId, actorOf, keyOf } from '../encoding/actor-id.js';
import { encodeSuccess } from '../encoding/outcome.js';
import { describeError, describeMessage, describeState, kindOf, nameOf, statusOf, timeText } from '../inspection/describe-stored.js';
import { toJsonValue } from '../inspection/json-value.js';
import { liveStatusOf, scanStore } from '../inspection/overview.js';
import type {
  ActorAddress,
  ActorReport,
  DeadLetterReport,
  HistoryReport,
  KeyReport,
  MessageList,
  MessageReport,
  OverviewReport,
  ReplicaReport,
  TurnReport,
} from '../inspection/reports.js';
import { ActorView } from '../state/actor-view.js';
import type { MessageAmendment, Operation } from '../store/commands.js';
import { decodeEntry, timeOfEntry } from '../store/history-entry.js';
import type { StoredMessage } from '../store/message-table.js';
import { boundsOf, runQuery } from '../store/queries.js';
import type { StoreTables } from '../store/store-tables.js';
import type { ActorRuntime } from './actor-runtime.js';

/** The token under which each `durableActors()` binds its `ActorsAdmin`. The operator redeclares it, so that it need not load this package. */
export const ACTORS_ADMIN = Symbol.for('@synod/durable-actors/admin');

const MAX_LISTED_PER_ACTOR = 100;
const MAX_LISTED_TURNS = 100;
/** Max size of the arguments that a list of dead letters includes. */
const MAX_LISTED_ARGS_CHARACTERS = 1024;
const MAX_LISTED_KEYS = 10_000;
const SUBMIT_TIMEOUT_MS = 10_000;

const idOf = ({ class: name, key }: ActorAddress): ActorId => {
  if (/^\w+$/.test(name)) return `${name}/${key}`;
  throw new ConfigurationError('BAD_OPTION', `${JSON.stringify(name)} is not a class name. Pass the class and the key separately`);
};

const labelOf = ({ class: name, key }: ActorAddress): string => `${name} ${JSON.stringify(key)}`;

const listOf = (messages: readonly StoredMessage[], limit: number, describe: (message: StoredMessage) => MessageReport): MessageList => ({
  total: messages.length,
  items: messages.slice(0, limit).map(describe),
});

const hasSmallArgs = ({ args, outcome = '', callbacks }: StoredMessage): boolean =>
  args.length + outcome.length + (callbacks?.args.length ?? 0) <= MAX_LISTED_ARGS_CHARACTERS;

/**
 * An operator's access to one group of durable actors. Only a deletion runs application code, a constructor. It reads the node's
 * own replica.
 */
export class ActorsAdmin {
  constructor(
    readonly name: string,
    private readonly getRuntime: () => ActorRuntime | undefined,
  ) {}

  async overview(): Promise<OverviewReport> {
    const [tables, report] = await this.#read();
    const { options, scheduler, store } = this.#runtime.context;
    const totals = { storeVersion: tables.version, bytes: tables.bytes, maxStoredBytes: store.maxStoredBytes };
    return { ...report, ...totals, ...(await scanStore(tables, options.classes.keys(), () => firstValueFrom(timer(1, scheduler)))) };
  }

  /** Returns the oldest turns and tasks that this node is running, of one actor or of all. */
  runningTurns(address?: ActorAddress): readonly TurnReport[] {
    const turns = this.#runtime.monitor.runningTurns.filter(
      (turn) => address === undefined || (turn.class === address.class && turn.key === address.key),
    );
    // Tasks may run for long, and must not displace the turns.
    return [false, true].flatMap((isTask) => turns.filter((turn) => turn.isTask === isTask).slice(0, MAX_LISTED_TURNS));
  }

  /** Throws `RefusedError` (`NOT_STORED`) if the actor has no state, pending work or dead letters. */
  async actor(address: ActorAddress): Promise<ActorReport> {
    const actor = idOf(address);
    const [tables, report] = await this.#read();
    const { actors, queues, hosts, histories } = tables;
    const { directory, options } = this.#runtime.context;
    const { state } = actors.get(actor);
    const timers = { total: 0, failed: undefined as StoredMessage | undefined };
    for (const timer of queues.timers.list(actor)) {
      timers.total++;
      if (timer.lastFailure !== '') timers.failed ??= timer;
    }
    const pending = [...queues.inboxes.forActor(actor).values(), ...queues.inboxes.tasksOf(actor)];
    const letters = queues.deadLetters.all().filter((letter) => actorOf(letter.actor) === actor);
    const claim = hosts.claimsOn(actor)[0];
    if (state === undefined && claim === undefined && pending.length + timers.total + letters.length === 0) {
      const advice = options.classes.has(address.class) ? 'Check its key' : `The classes are ${[...options.classes.keys()].join(', ')}`;
      throw new RefusedError('NOT_STORED', `nothing is stored for ${labelOf(address)}. ${advice}`);
    }
    const list = (messages: Iterable<StoredMessage>): MessageList =>
      listOf([...messages], MAX_LISTED_PER_ACTOR, (message) => describeMessage(message, liveStatusOf(tables, message)));
    const failed = pending.find(({ lastFailure }) => lastFailure !== '') ?? timers.failed ?? letters.at(-1);
    return {
      ...address,
      ...report,
      ...(state !== undefined && describeState(state)),
      owner: tables.version === 1 ? directory.ownerOf(actor) : hosts.ownerOf(actor)?.node,
      claimedBy: claim && hosts.sessions.get(claim.session)?.node,
      histories: histories.rangesOf(actor).map(({ name, first, next }) => ({ name, first, next })),
      inbox: list(queues.inboxes.forActor(actor).values()),
      timers: { ...list(queues.timers.of(actor, MAX_LISTED_PER_ACTOR)), total: timers.total },
      tasks: list(queues.inboxes.tasksOf(actor)),
      deadLetters: listOf(letters.reverse(), MAX_LISTED_PER_ACTOR, (letter) => describeMessage(letter, 'dead')),
      lastError: failed && describeError(failed.lastFailure),
    };
  }

  /** Returns the keys of a class that follow `after`. Throws `RefusedError` (`NOT_STORED`) if neither the code nor the store has the class. */
  async keys(className: string, after?: string): Promise<KeyReport> {
    const start = idOf({ class: className, key: after ?? '' });
    const [tables, report] = await this.#read();
    const { classes } = this.#runtime.context.options;
    if (!classes.has(className) && !tables.actors.sizeByClass.get(className))
      throw new RefusedError('NOT_STORED', `there is no class ${className}. The classes are ${[...classes.keys()].join(', ')}`);
    return { ...report, keys: runQuery(tables, ['keys', className, after === undefined ? null : start, MAX_LISTED_KEYS]).map(keyOf) };
  }

  /** Returns entries from the number `start` on, but not more than `last` before the end. Throws `RefusedError` (`NOT_STORED`). */
  async history(address: ActorAddress, name: string, start: number, last?: number): Promise<HistoryReport> {
    const actor = idOf(address);
    const [tables, report] = await this.#read();
    const { bounds, from, entries } = runQuery(tables, ['history', actor, name, start, last ?? null]);
    if (bounds === undefined) {
      const names = boundsOf(tables, actor).map((each) => each.name);
      const advice = names.length === 0 ? 'Check its class and key' : `Its histories are ${names.join(', ')}`;
      throw new RefusedError('NOT_STORED', `${labelOf(address)} has no history ${JSON.stringify(name)}. ${advice}`);
    }
    const { epoch, first, next } = bounds;
    const items = entries.map((stored, i) => ({
      number: from + i,
      time: timeText(timeOfEntry(stored)),
      entry: toJsonValue(decodeEntry(stored)),
    }));
    return { ...report, epoch, first, next, entries: items };
  }

  /** Deletes an actor as the client's `delete` does, even if the code no longer has its class. Throws `RefusedError` (`CANNOT_AMEND`). */
  async delete(address: ActorAddress): Promise<void> {
    const actor = idOf(address);
    const { version } = await this.#readCurrent();
    const { router, context } = this.#runtime;
    const actorClass = context.options.classes.get(address.class);
    if (actorClass !== undefined) {
      const call = { actorClass, actor, method: DELETE_METHOD, args: [] };
      return void (await new Promise((resolve, reject) => router.startCall(call, { deadline: SUBMIT_TIMEOUT_MS }, { resolve, reject })));
    }
    const { token: base, writer } = new ActorView(context, actor);
    const commit = { kind: 'commit', actor, base, writer, outcome: encodeSuccess(''), deletes: true, endsSelfMessages: true } as const;
    if (version > 1 && (await this.#submit([commit]))[0]) return;
    throw new RefusedError(
      'CANNOT_AMEND',
      `${labelOf(address)} was not deleted, because other nodes may be running it. Use one that has its class`,
    );
  }

  /** Lists the newest dead letters, or only the one with this id, if it exists. */
  async deadLetters(limit: number, id?: string): Promise<DeadLetterReport> {
    const [{ queues }, report] = await this.#read();
    const letters = queues.deadLetters.all().filter((letter) => id === undefined || letter.id === id);
    const describe = (letter: StoredMessage): MessageReport => describeMessage(letter, 'dead', id !== undefined || hasSmallArgs(letter));
    return { ...report, ...listOf(letters.reverse(), limit, describe) };
  }

  /** Retries or discards dead letters in the given order, and returns the ids of those that still existed. */
  async amendDeadLetters(action: MessageAmendment['action'], ids: readonly string[]): Promise<readonly string[]> {
    if (ids.length === 0) return [];
    const isDone = await this.#submit(ids.map((id) => ({ kind: 'removeDeadLetter', id, requeues: action === 'retry' })));
    return ids.filter((_, i) => isDone[i]);
  }

  /**
   * Retries or discards the message, timer or task with this id or name, and returns it as it was. Throws `RefusedError`: `NOT_STORED` or
   * `CANNOT_AMEND`.
   */
  async amendMessage(action: MessageAmendment['action'], address: ActorAddress, idOrName: string): Promise<MessageReport> {
    const actor = idOf(address);
    const tables = await this.#readCurrent();
    const label = `${JSON.stringify(idOrName)} of ${labelOf(address)}`;
    const refusal = (reason: string): RefusedError => new RefusedError('CANNOT_AMEND', `${label} was not changed: ${reason}`);
    if (tables.version === 1) throw refusal('the actor store still has version 1. Start all members, so that it switches');

    // A callback has the name of its timer or task, and may have replaced it a moment ago. Only its id selects it.
    const isNamed = (each: StoredMessage): boolean => kindOf(each) !== 'callback' && nameOf(each) === idOrName;
    const matches = [...tables.queues.select(actor, (each) => each.id === idOrName || isNamed(each))];
    const [message = matches[0], other] = matches.filter((each) => kindOf(each) !== 'internal');
    const absent = new RefusedError('NOT_STORED', `there is no message, timer or task ${label}. It may have ended, or be a dead letter`);
    if (message === undefined) throw absent;
    if (other !== undefined) throw refusal(`the name is ambiguous. Pass one of the ids ${message.id} and ${other.id}`);
    if (action === 'discard' && kindOf(message) === 'internal')
      throw refusal('this internal timer removes old entries of a history. To keep them, change the maxAge of the history');
    if (action === 'retry' && statusOf(message) === 'waitingForRoom')
      throw refusal('it waits for room. Delete actors, or raise maxStoredBytes');
    const notRetrying = refusal('it is not waiting between attempts. Only a failed message, timer or task can be retried');
    if (action === 'retry' && statusOf(message) !== 'retrying') throw notRetrying;

    const report = describeMessage(message, liveStatusOf(tables, message));
    const [isDone] = await this.#submit([{ kind: 'amendMessage', actor, id: message.id, action }]);
    if (isDone) return report;
    throw action === 'retry' ? notRetrying : absent;
  }

  get #runtime(): ActorRuntime {
    const runtime = this.getRuntime();
    if (runtime?.status !== undefined) return runtime;
    throw new StoppedError('NOT_RUNNING', `this node does not run the durable actors ${this.name}. Use a running node that has a replica`);
  }

  /** Returns the local tables once they include all acknowledged changes, or once that has timed out. */
  async #read(): Promise<[StoreTables, ReplicaReport]> {
    const { store, replica } = this.#runtime.context;
    const isCurrent = await new Promise<boolean>((resolve) => store.queueReadBarrier(resolve));
    return [replica.tables, { time: timeText(Math.max(store.logTime, replica.tables.time)), isStale: !isCurrent }];
  }

  async #readCurrent(): Promise<StoreTables> {
    const [tables, { isStale }] = await this.#read();
    if (isStale) throw new RefusedError('UNAVAILABLE', 'the node reaches no quorum, so nothing was changed. Run "synod why"');
    return tables;
  }

  /** Submits one command, and returns whether each operation took effect. */
  async #submit(operations: readonly Operation[]): Promise<boolean[]> {
    const [, , results] = await firstValueFrom(this.#runtime.context.store.submit$(operations, { deadline: SUBMIT_TIMEOUT_MS }));
    return results.map((result) => result === 'done');
  }
}
