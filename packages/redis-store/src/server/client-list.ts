import { parseInteger } from '../store/integers.js';
import { Failure, SYNTAX_ERROR } from '../store/reply.js';
import { TextReply } from './resp-encoder.js';
import type { Session } from './session.js';

export const isType = (word: string): boolean => /^(normal|master|slave|replica|pubsub)$/i.test(word);
export const unknownType = (word: string): Failure => new Failure(`ERR Unknown client type '${word.slice(0, 128)}'`);

/** Returns a filter for a client type. Only `normal` and `pubsub` can match, since replicas do not connect as Redis clients. */
export const isOf =
  (type: string) =>
  ({ subscriptions }: Session): boolean =>
    /^(normal|pubsub)$/i.test(type) && /^pubsub$/i.test(type) === subscriptions.size > 0;

export type Filter = (session: Session) => boolean;

export const listOf = (sessions: Iterable<Session>): TextReply => {
  const now = Date.now();
  return new TextReply(Array.from(sessions, (each) => each.describe(now)).join(''));
};

/** Parses the arguments of `CLIENT LIST [TYPE type | ID id…]`. */
export const parseListFilter = (args: readonly string[]): Filter | Failure => {
  if (args.length === 0) return () => true;
  const [option, ...values] = [args[0]!.toUpperCase(), ...args.slice(1)];
  if (option === 'TYPE' && values.length === 1) return isType(values[0]!) ? isOf(values[0]!) : unknownType(values[0]!);
  if (option !== 'ID' || values.length === 0) return SYNTAX_ERROR;
  const ids = values.map(parseInteger);
  if (ids.some((id) => id === undefined || id < 1)) return new Failure('ERR Invalid client ID');
  const wanted = new Set(ids);
  return ({ id }) => wanted.has(id);
};

export const listLocalClients = (args: readonly string[], { sessions }: { readonly sessions: Iterable<Session> }): string => {
  const filter = parseListFilter(args);
  return filter instanceof Failure ? '' : listOf([...sessions].filter(filter)).text;
};
