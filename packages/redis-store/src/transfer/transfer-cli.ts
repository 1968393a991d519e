import { readSecret } from '@synod/run/internal';
import { exitOnBrokenPipe, exitWithError, ignoreOutputErrors, positionalsLast, readOptions, UsageError } from '../cli-helpers.js';
import { ACCESS_HELP, ACCESS_OPTIONS, accessFrom, addressFrom, connectToStore, readCaCertificate } from '../cluster/connect.js';
import { CLIENT_OPTIONS, Endpoint } from './endpoint.js';
import { KeyCopier } from './key-copier.js';
import { connectToUrl, parseRedisUrl } from './redis-url.js';

const HELP = `Copies all keys from a running Redis into the store, or from the store into a Redis.

  redis-store import URL [OPTIONS]
  redis-store export URL [OPTIONS]

URL is the Redis: redis://[USER:PASSWORD@]HOST[:PORT][/DB], or rediss:// for TLS. With /DB, only that database is copied. The password
may also be in REDIS_PASSWORD, or in the file that REDIS_PASSWORD_FILE names.

  --dry-run            only check what can be copied
  --replace            overwrite keys that exist in the target
  --skip-unsupported   leave out what the target cannot take, and copy the rest
  --redis-cacert FILE  the authority that signed the certificate of the Redis
  --help               this text

The store:

${ACCESS_HELP}

The command checks every key before it writes, and compares both sides at the end. Stop the clients that write first. The exit code is 0 if
the copy is equal, 1 if it is not or was refused, and 2 after a usage error.
`;

const FLAG = { type: 'boolean', default: false } as const;
const OPTIONS = {
  ...ACCESS_OPTIONS,
  'dry-run': FLAG,
  replace: FLAG,
  'skip-unsupported': FLAG,
  'redis-cacert': { type: 'string' },
  help: FLAG,
} as const;

export const runTransfer = async (direction: 'import' | 'export'): Promise<void> => {
  exitOnBrokenPipe();
  try {
    const { values, words } = readOptions(OPTIONS, positionalsLast(OPTIONS));
    if (values.help) return console.log(HELP);
    if (words.length !== 1) throw new UsageError(`${direction} takes one URL, such as redis://127.0.0.1:6379; see --help`);
    const url = parseRedisUrl(words[0]!);
    const caFile = values['redis-cacert'];
    if (caFile !== undefined && !url.isTls) throw new UsageError('--redis-cacert needs TLS: start the URL with rediss://');
    const password = url.password ?? readSecret(process.env, 'REDIS_PASSWORD');
    const [address, access] = [addressFrom(values), await accessFrom(values)];
    const redis = await connectToUrl(
      { ...url, ...(password && { password }) },
      caFile === undefined ? undefined : readCaCertificate(caFile, '--redis-cacert'),
    );
    const store = new Endpoint(
      await connectToStore(address, { ...access, ...CLIENT_OPTIONS }),
      `the store at ${address.host}:${address.port}`,
    );
    const [source, target] = direction === 'import' ? [redis, store] : [store, redis];
    ignoreOutputErrors();
    await new KeyCopier(source, target, {
      database: url.database,
      replace: values.replace,
      skipUnsupported: values['skip-unsupported'],
      dryRun: values['dry-run'],
      log: console.log,
    }).run();
    redis.close();
    store.close();
  } catch (error) {
    // Flush stdout before exiting, because a long list of keys may still be buffered for the pipe.
    await new Promise((resolve) => process.stdout.write('', resolve));
    exitWithError(error);
  }
};
