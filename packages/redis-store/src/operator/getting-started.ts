import type { ListenAddress } from '@synod/run/internal/settings';
import { formatHostPort } from '@synod/run/internal/settings';
import { acceptorsOf, type KvConfig, majorityOf, type NodeConfig } from '../config.js';
import { commandText, synodText } from './shell-command-hints.js';

/**
 * Returns the TLS and authentication flags for an example `redis-cli` command. They make it prompt for the password, so that the password
 * appears neither on screen nor in a list of commands.
 */
const accessFlagsOf = ({ redis = {} }: KvConfig): string => {
  const [user] = Object.keys(redis.users ?? {});
  const login = redis.requirepass !== undefined || redis.users?.default !== undefined ? 'all' : user;
  const name = login === 'all' || login === undefined ? '' : ` --user ${login}`;
  return `${redis.tls === undefined ? '' : ' --tls --insecure'}${name}${login === undefined ? '' : ' --askpass'}`;
};

const exampleCommands = (config: KvConfig, addresses: readonly [ListenAddress, ListenAddress]): string => {
  const accessFlags = accessFlagsOf(config);
  const [at, other] = addresses.map(({ host, port }) => `${host === '127.0.0.1' ? '' : `-h ${host} `}-p ${port}${accessFlags}`);
  const lines = (program: string): string => `  ${program} ${at} SET greeting hello\n  ${program} ${other} GET greeting\n`;
  const tls = config.redis?.tls;
  if (tls?.ca !== undefined) return `Redis clients need a certificate signed by a CA in ${tls.ca}.\n`;
  const first = `Try, with any Redis client:\n${lines('redis-cli')}`;
  // The bundled client verifies the server and would need the CA, so it is not suggested with TLS.
  return tls === undefined ? `${first}or, if there is no redis-cli here:\n${lines(commandText('cli'))}` : first;
};

/**
 * Returns the getting-started text that `npm start` prints once the store is serving. It uses only the nodes in `listening`, because
 * another program may be using the ports of a node that did not start.
 */
export const gettingStartedText = (config: KvConfig, listening: readonly NodeConfig[]): string => {
  const addresses = listening.flatMap(({ redis }) => (redis === undefined ? [] : [redis]));
  const [first, second = first] = addresses as [ListenAddress?, ListenAddress?];
  const stop = 'Ctrl-C stops all nodes; the data stays, and the next start continues from there.\n';
  if (first === undefined) return stop;
  const operators = listening.flatMap(({ operator }) => operator ?? []);
  const acceptors = acceptorsOf(config);
  const quorumSize = majorityOf(acceptors);
  // PowerShell turns an unquoted list into an array.
  const adminAddresses = operators.map(({ host, port }) => `${host}:${port}`).join(',');
  const isWindows = process.platform === 'win32';
  const killCommand = isWindows ? 'taskkill /F /PID' : 'kill -9';
  return `
${exampleCommands(config, [first, second!])}${
  operators.length === 0
    ? ''
    : `See it live, in a browser: http://${formatHostPort(operators[0]!)}
To diagnose problems:
  ${synodText()} why --at ${isWindows ? `"${adminAddresses}"` : adminAddresses}
`
}Any node accepts any command.${quorumSize < acceptors.length ? ` Kill one (${killCommand} PID) and continue: ${quorumSize} of ${acceptors.length} are enough.` : ''}
${stop}`;
};
