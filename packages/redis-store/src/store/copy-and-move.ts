import type { Databases } from './databases.js';
import { parseDatabase } from './key-commands.js';
import type { Keyspace } from './keyspace.js';
import { Failure, NO_SUCH_KEY, OK, type Reply, SYNTAX_ERROR } from './reply.js';

const SAME_SOURCE_AND_TARGET = new Failure('ERR source and destination objects are the same');

/** `RENAME from to`. The key keeps its deadline. */
export const rename = (keys: Keyspace, [from, to]: readonly string[]): Reply => {
  const entry = keys.get(from!);
  if (entry === undefined) return NO_SUCH_KEY;
  if (from === to) return OK;
  keys.delete(from!);
  keys.set(to!, keys.share(entry), entry.deadline);
  return OK;
};

export const renamenx = (keys: Keyspace, args: readonly string[]): Reply => {
  const [from, to] = args;
  if (keys.get(from!) === undefined) return NO_SUCH_KEY;
  if (keys.get(to!) !== undefined) return 0;
  rename(keys, args);
  return 1;
};

/** `MOVE key db`. Does nothing if the key already exists in the target database. */
export const move = (keys: Keyspace, [key, to]: readonly string[], databases: Databases): Reply => {
  const number = parseDatabase(to!);
  if (number instanceof Failure) return number;
  const target = databases.at(number);
  if (target === keys) return SAME_SOURCE_AND_TARGET;
  const entry = keys.get(key!);
  if (entry === undefined || target.get(key!) !== undefined) return 0;
  target.set(key!, keys.share(entry), entry.deadline);
  keys.delete(key!);
  return 1;
};

/** `COPY from to [DB number] [REPLACE]`. */
export const copy = (keys: Keyspace, [from, to, ...words]: readonly string[], databases: Databases): Reply => {
  let target = keys;
  let replace = false;
  for (let i = 0; i < words.length; i++) {
    if (/^REPLACE$/i.test(words[i]!)) replace = true;
    else if (/^DB$/i.test(words[i]!) && i + 1 < words.length) {
      const number = parseDatabase(words[++i]!);
      if (number instanceof Failure) return number;
      target = databases.at(number);
    } else return SYNTAX_ERROR;
  }
  if (from === to && target === keys) return SAME_SOURCE_AND_TARGET;
  const entry = keys.get(from!);
  if (entry === undefined || (!replace && target.get(to!) !== undefined)) return 0;
  target.set(to!, keys.share(entry), entry.deadline);
  return 1;
};
