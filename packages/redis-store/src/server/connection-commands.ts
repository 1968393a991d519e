import { parseInteger } from '../store/integers.js';
import { parseDatabase } from '../store/key-commands.js';
import { Failure, OK, type Reply, Status, SYNTAX_ERROR, wrongArity } from '../store/reply.js';
import { REDIS_VERSION } from './limits.js';
import { type LocalCommand, localCommandsOf } from './local-command.js';
import { MapReply, type Protocol, type ServerReply } from './resp-encoder.js';
import type { ServerState } from './server-state.js';
import { DEFAULT_USER, type Session } from './session.js';

const PONG = new Status('PONG');
const WRONG_PASSWORD = new Failure('WRONGPASS invalid username-password pair or user is disabled.');
const HELLO_WITHOUT_PASSWORD = new Failure(
  'NOAUTH HELLO must be called with the client already authenticated, or with AUTH <user> <password> after the version',
);

const ping = ([message, ...more]: readonly string[], { subscriptions, protocol }: Session): Reply => {
  if (more.length > 0) return wrongArity('PING');
  // A RESP2 subscriber gets the reply in the shape of a published message.
  return subscriptions.size > 0 && protocol === 2 ? ['pong', message ?? ''] : (message ?? PONG);
};

const select = ([number]: readonly string[], session: Session): Reply => {
  const database = parseDatabase(number!);
  if (database instanceof Failure) return database;
  session.database = database;
  return OK;
};

const auth = (args: readonly string[], session: Session, serverState: ServerState): Reply => {
  if (args.length > 2) return SYNTAX_ERROR;
  if (args.length === 1 && !serverState.requiresPassword)
    return new Failure(
      'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
    );
  const [user, password] = args.length === 1 ? [DEFAULT_USER, args[0]!] : (args as [string, string]);
  if (!serverState.checkPassword(user, password)) return WRONG_PASSWORD;
  session.user = user;
  return OK;
};

const hello = ([version, ...words]: readonly string[], session: Session, serverState: ServerState): ServerReply => {
  const protocol = version === undefined ? session.protocol : parseInteger(version);
  if (protocol === undefined) return new Failure('ERR Protocol version is not an integer or out of range');
  if (protocol !== 2 && protocol !== 3) return new Failure('NOPROTO unsupported protocol version');
  let { user, name } = session;
  for (let i = 0; i < words.length;) {
    const option = words[i]!.toUpperCase();
    const valueCount = option === 'AUTH' ? 2 : option === 'SETNAME' ? 1 : Number.POSITIVE_INFINITY;
    if (i + valueCount >= words.length) return new Failure(`ERR Syntax error in HELLO option '${words[i]!.slice(0, 128)}'`);
    if (option === 'SETNAME') name = words[i + 1]!;
    else if (serverState.checkPassword(words[i + 1]!, words[i + 2]!)) user = words[i + 1]!;
    else return WRONG_PASSWORD;
    i += 1 + valueCount;
  }
  if (user === undefined) return HELLO_WITHOUT_PASSWORD;
  const renamed = setClientName(session, name);
  if (renamed instanceof Failure) return renamed;
  session.user = user;
  session.protocol = protocol;
  return greeting(protocol, session.id);
};

const greeting = (proto: Protocol, id: number): MapReply =>
  new MapReply(
    Object.entries({
      ...{ server: 'redis', version: REDIS_VERSION, proto, id },
      ...{ mode: 'standalone', role: 'master', modules: [] },
    }),
  );

export const setClientName = (session: Session, name: string): Failure | typeof OK => {
  if (/[^!-~]/.test(name)) return new Failure('ERR Client names cannot contain spaces, newlines or special characters.');
  session.name = name;
  return OK;
};

const reset = (_args: readonly string[], session: Session, { pubsub }: ServerState): Reply => {
  pubsub.unsubscribeAll(session);
  session.reset();
  return new Status('RESET');
};

const quit = (_args: readonly string[], session: Session): Reply => {
  session.connection.end();
  return OK;
};

const connection = localCommandsOf('connection');

export const CONNECTION_COMMANDS: readonly LocalCommand[] = [
  connection('PING', -1, 'fast', ping, 'returns PONG, or its argument'),
  connection('ECHO', 2, 'fast', ([message]) => message!, 'returns its argument'),
  connection('SELECT', 2, 'fast', select, 'selects a database, 0 to 15'),
  connection('AUTH', -2, 'fast no_auth', auth, 'authenticates with a password and an optional user'),
  connection('HELLO', -1, 'fast no_auth', hello, 'chooses RESP2 or RESP3, with AUTH and SETNAME'),
  connection('RESET', 1, 'fast no_auth', reset, 'resets the state of the connection'),
  connection('QUIT', -1, 'fast no_auth', quit, 'closes the connection'),
];
