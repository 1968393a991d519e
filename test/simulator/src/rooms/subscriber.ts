import type { SeededRandom, World } from '@synod/core/simulation';
import type { ActorCollection, HistoryItem } from '@synod/durable-actors';
import { takeUntil, timer } from 'rxjs';
import type { Reporter } from './reporter.js';
import type { ChatRoom, HISTORY_NAMES, RoomEntry } from './room.js';
import type { SubscriberChecker } from './subscriber-checker.js';

const MAX_RECONNECT_DELAY_MS = 400;
const MAX_CONNECTION_MS = 3000;

export interface SubscriberOptions {
  readonly world: World;
  readonly random: SeededRandom;
  readonly reporter: Reporter;
  readonly checker: SubscriberChecker;
  readonly key: string;
  readonly name: (typeof HISTORY_NAMES)[number];
  roomsOn(node: string): ActorCollection<ChatRoom>;
  /** Returns true while connections are also closed at random. A new connection would otherwise hide a stream that is stuck. */
  isRoaming(): boolean;
}

/** Follows a history as a browser would: it connects to any node, and resumes from its cursor when the connection ends. */
export class Subscriber {
  #cursor: string | undefined;
  #cursorNode: string | undefined;

  constructor(private readonly options: SubscriberOptions) {}

  connectSoon(): void {
    const { world, random } = this.options;
    world.scheduler.schedule(() => this.#connect(), random.between(1, MAX_RECONNECT_DELAY_MS));
  }

  #connect(): void {
    const { world, random, checker, key, name, roomsOn, isRoaming } = this.options;
    const { id: node, running, paused, ended$ } = random.pick([...world.hosts.values()]);
    if (!running || paused) return this.connectSoon();
    const options = { after: this.#cursor, last: random.chance(300) ? random.between(1, 5) : undefined };
    checker.onSubscribe(options.last);
    const items$ = roomsOn(node).history$(key, name, options);
    const connection = items$.pipe(takeUntil(ended$)).subscribe({
      next: (item) => this.#onItem(node, item),
      error: (error) => {
        checker.onError(error);
        this.#cursor = undefined;
      },
    });
    connection.add(() => this.connectSoon());
    connection.add(timer(random.between(1, MAX_CONNECTION_MS), world.scheduler).subscribe(() => isRoaming() && connection.unsubscribe()));
  }

  #onItem(node: string, { cursor, entry }: HistoryItem<RoomEntry>): void {
    const { world, reporter, checker } = this.options;
    checker.onEntry(entry.stamp);
    if (this.#cursor !== undefined && this.#cursorNode !== node) reporter.count('a subscriber resumes on another node');
    if (!world.members.includes(node)) reporter.count('a subscriber on a client node receives an entry');
    [this.#cursor, this.#cursorNode] = [cursor, node];
  }
}
