import { type Integer, parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { Failure, NO_SUCH_KEY, NOT_AN_INTEGER, OK, type Reply, Status, SYNTAX_ERROR, type Words, wrongArity } from '../reply.js';
import { ConsumerGroup } from './consumer-group.js';
import { asCounter } from './counter-arithmetic.js';
import { BAD_ID, FIRST_ID, isBefore, parseId, type StreamId } from './ids.js';
import { Stream } from './stream.js';

const NO_STREAM = new Failure(
  'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.',
);
const GROUP_EXISTS = new Failure('BUSYGROUP Consumer Group name already exists');
const BAD_COUNT = new Failure('ERR value for ENTRIESREAD must be positive or -1');

export const noGroup = (key: string, group: string): Failure =>
  new Failure(`NOGROUP No such consumer group '${group}' for key name '${key}'`);

/** Returns the NOGROUP error in the wording that most commands use. */
export const noKeyOrGroup = (key: string, group: string): Failure =>
  new Failure(`NOGROUP No such key '${key}' or consumer group '${group}'`);

/**
 * Modifies an existing consumer group of the stream at `key`, by calling `work`. With `mode` set to `quietly`, clients blocked on the key
 * are not woken (see `Keyspace.change`).
 */
export const changeGroup = <T>(
  keys: Keyspace,
  key: string,
  name: string,
  work: (group: ConsumerGroup, stream: Stream) => T,
  mode?: 'telling' | 'quietly',
): T => keys.change(Stream, key, (stream) => stream.changeGroup(name, (group) => work(group, stream)), mode);

interface Options {
  /** The ENTRIESREAD option: how many of the stream's entries the group counts as already read. */
  readonly read: Integer | undefined;
  /** True if the stream may be created (MKSTREAM). */
  readonly creates: boolean;
}

/** Parses `[MKSTREAM] [ENTRIESREAD n]`. */
const parseOptions = (words: Words): Options | Failure => {
  let [read, creates] = [undefined as Integer | undefined, false];
  for (let i = 0; i < words.length; i++) {
    if (/^MKSTREAM$/i.test(words[i]!)) creates = true;
    else if (/^ENTRIESREAD$/i.test(words[i]!) && i + 1 < words.length) {
      const count = parseInteger(words[++i]!);
      if (count === undefined) return NOT_AN_INTEGER;
      if (count < -1) return BAD_COUNT;
      read = count < 0 ? undefined : asCounter(count);
    } else return SYNTAX_ERROR;
  }
  return { read, creates };
};

/** Parses the id after which a group starts reading. `$` is the stream's last id. */
const startOf = (id: string, stream: Stream | undefined): StreamId | undefined => (id === '$' ? (stream?.last ?? FIRST_ID) : parseId(id));

type Subcommand = (keys: Keyspace, key: string, name: string, words: Words) => Reply;

const create: Subcommand = (keys, key, name, [id, ...words]) => {
  const options = parseOptions(words);
  if (options instanceof Failure) return options;
  const stream = keys.collection(Stream, key);
  if (stream === undefined && !options.creates) return NO_STREAM;
  const last = startOf(id!, stream);
  if (last === undefined) return BAD_ID;
  if (stream?.group(name) !== undefined) return GROUP_EXISTS;
  keys.change(Stream, key, (writable) => writable.setGroup(name, new ConsumerGroup(last, options.read)));
  return OK;
};

const destroy: Subcommand = (keys, key, name) => {
  if (keys.collection(Stream, key)!.group(name) === undefined) return 0;
  keys.change(Stream, key, (writable) => writable.setGroup(name, undefined));
  return 1;
};

const setId: Subcommand = (keys, key, name, [id, ...words]) => {
  const options = parseOptions(words);
  if (options instanceof Failure) return options;
  if (options.creates) return SYNTAX_ERROR;
  const stream = keys.collection(Stream, key);
  if (stream === undefined) return NO_STREAM;
  if (stream.group(name) === undefined) return noGroup(key, name);
  const last = startOf(id === '-' ? '0' : id!, stream);
  if (last === undefined) return BAD_ID;
  changeGroup(keys, key, name, (group) => Object.assign(group, { last, read: options.read }));
  return OK;
};

const createConsumer: Subcommand = (keys, key, name, [consumer]) => {
  if (keys.collection(Stream, key)!.group(name)!.consumer(consumer!) !== undefined) return 0;
  changeGroup(keys, key, name, (group) => group.touchConsumer(consumer!, keys.time));
  return 1;
};

/** XGROUP DELCONSUMER. Returns the consumer's number of pending entries. */
const deleteConsumer: Subcommand = (keys, key, name, [consumer]) => {
  const found = keys.collection(Stream, key)!.group(name)!.consumer(consumer!);
  if (found !== undefined) changeGroup(keys, key, name, (group) => group.deleteConsumer(consumer!));
  return found?.pending ?? 0;
};

/** The subcommands of XGROUP, each with its min and max number of arguments after the group name. */
const SUBCOMMANDS: ReadonlyMap<string, readonly [run: Subcommand, fewest: number, most: number]> = new Map([
  ['CREATE', [create, 1, 4]],
  ['SETID', [setId, 1, 3]],
  ['DESTROY', [destroy, 0, 0]],
  ['CREATECONSUMER', [createConsumer, 1, 1]],
  ['DELCONSUMER', [deleteConsumer, 1, 1]],
]);

/** `XGROUP CREATE|SETID|DESTROY|CREATECONSUMER|DELCONSUMER key group …`. */
export const xgroup = (keys: Keyspace, [word, key, name, ...words]: Words): Reply => {
  if (/^HELP$/i.test(word!) && key !== undefined) return wrongArity('xgroup|help');
  if (/^HELP$/i.test(word!)) return [...SUBCOMMANDS.keys()].map((each) => new Status(`XGROUP ${each} <key> <group>`));
  const subcommand = word!.toUpperCase();
  const [run, minArgs, maxArgs] = SUBCOMMANDS.get(subcommand) ?? [];
  if (run === undefined || name === undefined || words.length < minArgs! || words.length > maxArgs!)
    return new Failure(`ERR unknown subcommand or wrong number of arguments for '${word!.slice(0, 128)}'. Try XGROUP HELP.`);
  const stream = keys.collection(Stream, key!);
  if (subcommand === 'CREATE' || subcommand === 'SETID') return run(keys, key!, name, words);
  if (stream === undefined) return NO_STREAM;
  return subcommand !== 'DESTROY' && stream.group(name) === undefined ? noGroup(key!, name) : run(keys, key!, name, words);
};

const ID_TOO_SMALL_PREFIX = 'ERR The ID specified in XSETID is smaller than';

/** `XSETID key id [ENTRIESADDED n] [MAXDELETEDID id]`. Sets a stream's metadata, for tools that recreate the stream. */
export const xsetid = (keys: Keyspace, [key, text, ...words]: Words): Reply => {
  const last = parseId(text!);
  if (last === undefined) return BAD_ID;
  let [added, deleted] = [undefined as Integer | undefined, undefined as StreamId | undefined];
  for (let i = 0; i < words.length; i += 2) {
    const [option, value] = [words[i]!, words[i + 1]];
    if (value === undefined) return SYNTAX_ERROR;
    if (/^ENTRIESADDED$/i.test(option)) {
      const count = parseInteger(value);
      if (count === undefined) return NOT_AN_INTEGER;
      if (count < 0) return new Failure('ERR entries_added must be positive');
      added = asCounter(count);
    } else if (/^MAXDELETEDID$/i.test(option)) {
      deleted = parseId(value);
      if (deleted === undefined) return BAD_ID;
      if (isBefore(last, deleted)) return new Failure(`${ID_TOO_SMALL_PREFIX} the provided max_deleted_entry_id`);
    } else return SYNTAX_ERROR;
  }
  const stream = keys.collection(Stream, key!);
  if (stream === undefined) return NO_SUCH_KEY;
  if (isBefore(last, stream.deleted)) return new Failure(`${ID_TOO_SMALL_PREFIX} current max_deleted_entry_id`);
  if (stream.size > 0 && isBefore(last, stream.at(stream.size - 1)!.id))
    return new Failure(`${ID_TOO_SMALL_PREFIX} the target stream top item`);
  if (stream.size > 0 && added !== undefined && added < stream.size)
    return new Failure('ERR The entries_added specified in XSETID is smaller than the target stream length');
  keys.change(Stream, key!, (writable) => {
    writable.last = last;
    writable.added = added ?? writable.added;
    writable.deleted = deleted !== undefined && isBefore(FIRST_ID, deleted) ? deleted : writable.deleted;
  });
  return OK;
};
