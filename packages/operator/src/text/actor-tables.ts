import { oneLine } from '@synod/core/internal/text';
import type { ActorAddress, ActorReport, MessageList, MessageReport, OverviewReport, TurnReport } from '@synod/durable-actors/internal';
import { countText, spanText } from './format.js';

/** A table about durable actors, for the terminal or the live page. Control characters in its cells are escaped. */
export interface TextTable {
  readonly title: string;
  /** Undefined for a table of labels and values. */
  readonly columns: readonly string[] | undefined;
  readonly rows: readonly (readonly string[])[];
}

export const STALE_REPLICA_WARNING = 'The node reaches no quorum, so this may be out of date.';

/** Max length of an error in a list of messages. */
const MAX_LISTED_ERROR_CHARACTERS = 100;

const tableOf = (title: string, columns: TextTable['columns'], rows: TextTable['rows']): TextTable => ({
  title: oneLine(title),
  columns,
  rows: rows.map((row) => row.map(oneLine)),
});

/** Quotes a key unless it is a single word. */
export const addressText = ({ class: name, key }: ActorAddress): string =>
  `${name} ${/^[\w.:@/-]+$/.test(key) ? key : JSON.stringify(key)}`;

const errorText = (error: MessageReport['lastError']): string => (error === undefined ? '' : `${error.code}: ${error.message}`);

const shortened = (text: string): string =>
  text.length > MAX_LISTED_ERROR_CHARACTERS ? `${text.slice(0, MAX_LISTED_ERROR_CHARACTERS)}…` : text;

export const kindText = ({ kind, name, from }: MessageReport): string => {
  if (kind === 'internal') return `internal timer of history ${name}`;
  if (name !== undefined) return `${kind} ${kind === 'callback' ? 'of ' : ''}${name}`;
  return from === undefined ? kind : `${kind} from ${addressText(from)}`;
};

const statusText = ({ status, time }: MessageReport, now: string): string => {
  const ageMs = Date.parse(now) - Date.parse(time);
  const [age, delay] = [spanText(Math.max(0, ageMs)), spanText(Math.max(0, -ageMs))];
  return {
    scheduled: `fires in ${delay}`,
    due: `due for ${age}`,
    running: 'running',
    retrying: `next attempt in ${delay}`,
    waitingForRoom: `waits for room, due for ${age}`,
    dead: `failed ${age} ago`,
  }[status];
};

/** `now` is the log time of the report that contains the messages. */
export const messageTable = (title: string, { total, items }: MessageList, now: string): TextTable =>
  tableOf(
    total > items.length ? `${title} (${items.length} of ${countText(total)})` : title,
    ['ID', 'ACTOR', 'METHOD', 'KIND', 'STATUS', 'FAILURES', 'LAST ERROR'],
    items.map((item) => [
      item.id,
      addressText(item),
      item.method,
      kindText(item),
      statusText(item, now),
      String(item.failures),
      shortened(errorText(item.lastError)),
    ]),
  );

export const turnTable = (title: string, turns: readonly TurnReport[]): TextTable =>
  tableOf(
    title,
    ['ACTOR', 'METHOD', 'KIND', 'NODE', 'RUNNING FOR'],
    turns.map((turn) => [addressText(turn), turn.method || '(delete)', turn.isTask ? 'task' : 'turn', turn.node, spanText(turn.runningMs)]),
  );

export const classTable = ({ classes }: OverviewReport): TextTable =>
  tableOf(
    'Classes',
    ['CLASS', 'ACTORS', 'MESSAGES', 'TIMERS', 'TASKS', 'DEAD LETTERS'],
    classes.map((each) => [each.class, ...[each.actors, each.messages, each.timers, each.tasks, each.deadLetters].map(countText)]),
  );

export const deadLetterTable = (letter: MessageReport): TextTable =>
  tableOf(`Dead letter ${letter.id}`, undefined, [
    ['Actor', addressText(letter)],
    ['Kind', kindText(letter)],
    ['Method', letter.method],
    ...(letter.outcome === undefined ? [] : [['Outcome', JSON.stringify(letter.outcome)]]),
    ['Arguments', JSON.stringify(letter.args)],
    ['Failures', String(letter.failures)],
    ['Failed at', letter.time],
    ['Last error', errorText(letter.lastError)],
  ]);

/** Describes one actor. Lists that are empty are omitted. */
export const actorTables = (actor: ActorReport, turns: readonly TurnReport[]): readonly TextTable[] =>
  [
    tableOf(addressText(actor), undefined, [
      ['State', actor.state === undefined ? 'none' : JSON.stringify(actor.state)],
      ['Owner', actor.owner ?? 'none'],
      ...(actor.claimedBy === undefined ? [] : [['Claimed by', actor.claimedBy]]),
      ['Last error', errorText(actor.lastError) || 'none'],
    ]),
    turnTable('Running', turns),
    messageTable('Inbox', actor.inbox, actor.time),
    messageTable('Timers', actor.timers, actor.time),
    messageTable('Tasks', actor.tasks, actor.time),
    messageTable('Dead letters', actor.deadLetters, actor.time),
    tableOf(
      'Histories',
      ['NAME', 'ENTRIES', 'TRIMMED'],
      actor.histories.map(({ name, first, next }) => [name, countText(next - first), countText(first)]),
    ),
  ].filter(({ rows }) => rows.length > 0);
