import { oneLine } from '@synod/core/internal/text';
import type { ListenAddress } from '@synod/run/internal/settings';
import { readOptions, runProgram, UsageError, wholeNumberFrom } from './cli-helpers.js';
import { ACCESS_HELP, ACCESS_OPTIONS, accessFrom, addressFrom, connectToStore } from './cluster/connect.js';
import type { ClientAccess } from './cluster/redis-info-client.js';

const HELP = `Sends one command to the store and prints the reply: a small redis-cli, for machines without one.

  redis-store cli [OPTIONS] COMMAND [WORD…]

${ACCESS_HELP}
  -n, --db NUMBER      the database, 0 by default
  --help               this text
`;

/**
 * Formats a reply. On a terminal, stored strings are sanitized so that they cannot act as control sequences; programs get them unchanged.
 */
const formatReply = (reply: unknown, indent = ''): string => {
  if (reply === null) return '(nil)';
  if (typeof reply === 'number') return `(integer) ${reply}`;
  if (!Array.isArray(reply)) return process.stdout.isTTY ? oneLine(String(reply)) : String(reply);
  if (reply.length === 0) return '(empty array)';
  return reply.map((each, i) => `${i === 0 ? '' : indent}${i + 1}) ${formatReply(each, `${indent}   `)}`).join('\n');
};

const send = async (at: ListenAddress, clientAccess: ClientAccess, words: readonly string[]): Promise<void> => {
  const [command, ...rest] = words;
  if (command === undefined) throw new UsageError('no command given. Pass one, such as GET greeting; see --help');
  const redis = await connectToStore(at, clientAccess);
  try {
    console.log(formatReply(await redis.call(command, ...rest)));
  } finally {
    redis.disconnect();
  }
};

await runProgram(async () => {
  const { values, words } = readOptions({
    ...ACCESS_OPTIONS,
    db: { type: 'string', short: 'n', default: '0' },
    help: { type: 'boolean', default: false },
  });
  if (values.help) return console.log(HELP);
  await send(addressFrom(values), { db: wholeNumberFrom('db', values.db, 0, 15), ...(await accessFrom(values)) }, words);
});
