import type { StoreCommand } from '../store/command-definition.js';
import { STORE_COMMANDS } from '../store/commands.js';
import { CLIENT } from './client-commands.js';
import { commandSubcommands, infoOfAll } from './command-introspection.js';
import { CONNECTION_COMMANDS } from './connection-commands.js';
import { containerOf, type LocalCommand } from './local-command.js';
import { SENTINEL } from './sentinel-commands.js';
import { SERVER_COMMANDS } from './server-commands.js';
import { SUBSCRIPTION_COMMANDS } from './subscription-commands.js';
import { TRANSACTION_COMMANDS } from './transaction-commands.js';

const container = containerOf('server')(
  'COMMAND',
  'describes the supported commands',
  commandSubcommands(() => COMMANDS),
);
const COMMAND: LocalCommand = {
  ...container,
  arity: -1,
  run: (args, session, serverState) => (args.length === 0 ? infoOfAll(COMMANDS) : container.run(args, session, serverState)),
};

const LOCAL_COMMANDS: readonly LocalCommand[] = [
  ...CONNECTION_COMMANDS,
  CLIENT,
  ...TRANSACTION_COMMANDS,
  ...SUBSCRIPTION_COMMANDS,
  SENTINEL,
  ...SERVER_COMMANDS,
  COMMAND,
];

type Command = StoreCommand | LocalCommand;

const byName = (commands: readonly Command[]): ReadonlyMap<string, Command> => new Map(commands.map((each) => [each.name, each]));

const REPLICATED_COMMANDS = [...STORE_COMMANDS.values()];
/**
 * Command lookup outside MULTI. If both the server and the store implement a command, the server's version is used here. Within MULTI the
 * store's is used, because a transaction must be atomic.
 */
export const COMMANDS: ReadonlyMap<string, Command> = byName([...REPLICATED_COMMANDS, ...LOCAL_COMMANDS]);
const COMMANDS_WITHIN_MULTI = byName([...LOCAL_COMMANDS, ...REPLICATED_COMMANDS]);

export const findCommand = (name: string, inTransaction: boolean): Command | undefined =>
  (inTransaction ? COMMANDS_WITHIN_MULTI : COMMANDS).get(name);
