import { parseInteger } from '../store/integers.js';
import { Failure, NOT_AN_INTEGER, OK, type Reply, SYNTAX_ERROR } from '../store/reply.js';
import { type Filter, isOf, isType, listOf, parseListFilter, unknownType } from './client-list.js';
import { setClientName } from './connection-commands.js';
import { containerOf, type LocalCommand, type LocalHandler } from './local-command.js';
import { NULL_ARRAY, TextReply } from './resp-encoder.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';

const NO_SUCH_CLIENT = new Failure('ERR No such client');
const NOT_AN_ID = new Failure('ERR client-id should be greater than 0');

const setInfo = ([attribute, value]: readonly string[], session: Session): Reply => {
  if (/[^!-~]/.test(value!)) return new Failure(`ERR ${attribute} cannot contain spaces, newlines or special characters.`);
  if (/^lib-name$/i.test(attribute!)) session.library.name = value!;
  else if (/^lib-ver$/i.test(attribute!)) session.library.version = value!;
  else return new Failure(`ERR Unrecognized option '${attribute!.slice(0, 128)}'`);
  return OK;
};

const list: LocalHandler = (args, _session, serverState) => {
  const filter = parseListFilter(args);
  if (filter instanceof Failure) return filter;
  const local = listOf([...serverState.sessions].filter(filter));
  if (serverState.cluster === undefined || serverState.availability.isCutOff) return local;
  return serverState.cluster.listClients(args).then((others) => new TextReply(local.text + others));
};

/** Implements `CLIENT KILL ADDR:PORT`, and the form with filters: ID, ADDR, LADDR, USER, TYPE and SKIPME (default: yes). */
const kill: LocalHandler = (args, self, serverState) => {
  if (args.length === 1) return killAll(serverState, self, [({ address }) => address === args[0]]) === 0 ? NO_SUCH_CLIENT : OK;
  if (args.length % 2 !== 0) return SYNTAX_ERROR;
  const filters: Filter[] = [];
  let skipsSelf = true;
  for (let i = 0; i < args.length; i += 2) {
    const [option, value] = [args[i]!.toUpperCase(), args[i + 1]!];
    if (option === 'SKIPME' && /^(yes|no)$/i.test(value)) skipsSelf = /^yes$/i.test(value);
    else if (option === 'ID') {
      const wanted = parseInteger(value);
      if (wanted === undefined || wanted < 1) return NOT_AN_ID;
      filters.push(({ id }) => id === wanted);
    } else if (option === 'ADDR') filters.push(({ address }) => address === value);
    else if (option === 'LADDR') filters.push(({ localAddress }) => localAddress === value);
    else if (option === 'USER') filters.push(({ user }) => user === value);
    else if (option === 'TYPE' && !isType(value)) return unknownType(value);
    else if (option === 'TYPE') filters.push(isOf(value));
    else return SYNTAX_ERROR;
  }
  if (skipsSelf) filters.push((session) => session !== self);
  return killAll(serverState, self, filters);
};

/** Disconnects the clients that match all filters, and returns their number. */
const killAll = ({ sessions }: ServerState, caller: Session, filters: readonly Filter[]): number => {
  const found = [...sessions].filter((session) => filters.every((matches) => matches(session)));
  for (const { connection } of found) connection === caller.connection ? connection.end() : connection.destroy();
  return found.length;
};

/** Implements `CLIENT UNBLOCK id [TIMEOUT|ERROR]`. Replies 1 if the client was blocked. */
const unblock: LocalHandler = ([wanted, reason = 'TIMEOUT', ...more], _session, { sessions }) => {
  const id = parseInteger(wanted!);
  if (id === undefined) return NOT_AN_INTEGER;
  if (more.length > 0 || !/^(TIMEOUT|ERROR)$/i.test(reason)) return new Failure('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  const waiting = [...sessions].find((session) => session.id === id)?.unblock;
  waiting?.(/^ERROR$/i.test(reason) ? UNBLOCKED : NULL_ARRAY);
  return waiting === undefined ? 0 : 1;
};
const UNBLOCKED = new Failure('UNBLOCKED client unblocked via CLIENT UNBLOCK');

/** Implements `CLIENT REPLY ON|OFF|SKIP`. OFF and SKIP also suppress their own reply. */
const reply: LocalHandler = ([word], session) => {
  if (!/^(ON|OFF|SKIP)$/i.test(word!)) return SYNTAX_ERROR;
  if (/^SKIP$/i.test(word!)) session.suppressedReplies = Math.max(session.suppressedReplies, 2);
  else session.suppressedReplies = /^OFF$/i.test(word!) ? Number.POSITIVE_INFINITY : 0;
  return OK;
};

/** Accepts CLIENT NO-EVICT and NO-TOUCH as no-ops: the store evicts no keys and records no access times. */
const onOrOff: LocalHandler = ([word]) => (/^(on|off)$/i.test(word!) ? OK : SYNTAX_ERROR);

export const CLIENT: LocalCommand = containerOf('connection')('CLIENT', 'inspects and closes connections', [
  { name: 'ID', arity: 2, run: (_args, { id }) => id },
  { name: 'INFO', arity: 2, run: (_args, session) => listOf([session]) },
  { name: 'LIST', arity: -2, run: list },
  { name: 'GETNAME', arity: 2, run: (_args, { name }) => (name === '' ? null : name) },
  { name: 'SETNAME', arity: 3, run: ([name], session) => setClientName(session, name!) },
  { name: 'SETINFO', arity: 4, run: setInfo },
  { name: 'KILL', arity: -3, run: kill },
  { name: 'UNBLOCK', arity: -3, run: unblock },
  { name: 'REPLY', arity: 3, run: reply },
  { name: 'NO-EVICT', arity: 3, run: onOrOff },
  { name: 'NO-TOUCH', arity: 3, run: onOrOff },
]);
