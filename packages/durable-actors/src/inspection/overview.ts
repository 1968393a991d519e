import { classNameOf, isTask } from '../encoding/actor-id.js';
import type { StoredMessage } from '../store/message-table.js';
import type { StoreTables } from '../store/store-tables.js';
import { describeMessage, statusOf } from './describe-stored.js';
import type { ClassReport, MessageList, MessageReport, OverviewReport } from './reports.js';

const MAX_LISTED_MESSAGES = 10;
/** The number of records that a scan visits before it lets the node do other work. */
const RECORDS_PER_STEP = 20_000;

type ClassCounts = Record<Exclude<keyof ClassReport, 'class'>, number>;

/** Returns the status of a message that is not a dead letter. It counts as running while the claim that holds its actor names it. */
export const liveStatusOf = ({ hosts }: StoreTables, message: StoredMessage): MessageReport['status'] =>
  message.isDue && hosts.claimsOn(message.actor)[0]?.turns.some(({ id }) => id === message.id) ? 'running' : statusOf(message);

/** Counts messages, and keeps those with the lowest ranks. */
class RankedMessages {
  #total = 0;
  readonly #first: StoredMessage[] = [];

  constructor(private readonly rankOf: (message: StoredMessage) => number) {}

  add(message: StoredMessage): void {
    this.#total++;
    const index = 1 + this.#first.findLastIndex((other) => this.rankOf(other) <= this.rankOf(message));
    if (index === MAX_LISTED_MESSAGES) return;
    this.#first.splice(index, 0, message);
    this.#first.splice(MAX_LISTED_MESSAGES);
  }

  get list(): MessageList {
    return { total: this.#total, items: this.#first.map((message) => describeMessage(message, statusOf(message))) };
  }
}

/** Captures the tables, and scans them in steps that `pause` separates. `classNames` are listed even if they have no actors. */
export const scanStore = async (
  tables: StoreTables,
  classNames: Iterable<string>,
  pause: () => Promise<unknown>,
): Promise<Pick<OverviewReport, 'classes' | 'waiting' | 'retrying'>> => {
  const { actors, queues } = tables;
  const [messages, letters] = [queues.inboxes.all(), queues.deadLetters.all()];
  const classes = new Map<string, ClassCounts>();
  const countsOf = (name: string): ClassCounts => {
    return classes.getOrInsertComputed(name, () => ({ actors: 0, messages: 0, timers: 0, tasks: 0, deadLetters: 0 }));
  };
  const scan = async <Row>(rows: readonly Row[], visit: (row: Row) => unknown): Promise<void> => {
    for (let start = 0; start < rows.length; start += RECORDS_PER_STEP) {
      if (start > 0) await pause();
      for (const row of rows.slice(start, start + RECORDS_PER_STEP)) visit(row);
    }
  };
  const [waiting, retrying] = [new RankedMessages(({ dueAt }) => dueAt), new RankedMessages(({ failures }) => -failures)];

  for (const name of classNames) countsOf(name);
  for (const [name, count] of actors.sizeByClass) if (count > 0) countsOf(name).actors = count;
  for (const [name, count] of queues.timers.totals[1]) if (count > 0) countsOf(name).timers = count;
  await scan(messages, (message) => {
    countsOf(classNameOf(message.actor))[isTask(message.actor) ? 'tasks' : 'messages']++;
    const status = liveStatusOf(tables, message);
    if (status !== 'running') (status === 'retrying' ? retrying : waiting).add(message);
  });
  await scan(letters, ({ actor }) => countsOf(classNameOf(actor)).deadLetters++);
  return {
    classes: [...classes.keys()].sort().map((name) => ({ class: name, ...countsOf(name) })),
    waiting: waiting.list,
    retrying: retrying.list,
  };
};
