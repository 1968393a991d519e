import { createServer, type IncomingMessage } from 'node:http';
import { parseArgs } from 'node:util';
import { httpStatus, runNode } from 'synod/run';
import { allSeats, book, cancel, MIGRATIONS, migrate, shop } from './shop.ts';

const HELP = `One node of a booking service. Specify the node: a, b, c

  --first       runs the first version of the service
  --data DIR    the data directory. Default: .synod/bookings
  --peers A,B,C the peer addresses. Default: 127.0.0.1:7501, 7502 and 7503
  --http N      the HTTP port. Default: 7601, 7602 or 7603`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    first: { type: 'boolean' },
    data: { type: 'string' },
    peers: { type: 'string' },
    http: { type: 'string' },
    help: { type: 'boolean' },
  },
});
const NODES = ['a', 'b', 'c'];
const [self = ''] = positionals;
if (values.help || !NODES.includes(self)) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}

const addresses = (values.peers ?? '127.0.0.1:7501,127.0.0.1:7502,127.0.0.1:7503').split(',');
// Defaults for three nodes on this machine. The environment overrides them.
const env = {
  SYNOD_CLUSTER: 'bookings',
  SYNOD_NODE: self,
  SYNOD_PEERS: NODES.map((id, i) => `${id}=${addresses[i] ?? ''}`).join(),
  SYNOD_DATA: values.data ?? '.synod/bookings',
  SYNOD_OPERATOR: '127.0.0.1:0',
  ...process.env,
};

type Database = Parameters<typeof migrate>[0];

/** The migration needs a majority, so it is repeated until the other nodes have started. */
const migrated = (db: Database, stopping: AbortSignal): Promise<void> =>
  migrate(db, values.first ? MIGRATIONS.slice(0, 1) : MIGRATIONS).catch((error: unknown) => {
    if (!['UNAVAILABLE', 'UNKNOWN_OUTCOME', 'SQLITE_BUSY', 'SQLITE_ABORT'].includes((error as { code: string }).code)) throw error;
    stopping.throwIfAborted();
    return migrated(db, stopping);
  });

const answer = async (db: Database, { method, url = '/' }: IncomingMessage): Promise<readonly [status: number, body: unknown]> => {
  const { pathname, searchParams } = new URL(url, 'http://shop');
  const [seat, who] = [decodeURIComponent(pathname.slice(1)), searchParams.get('who') ?? ''];
  if (method === 'GET' && seat === '') return [200, await allSeats(db)];
  if (who === '') return [400, 'say who: /12A?who=ada'];
  if (method === 'PUT') {
    const taken = await book(db, seat, who);
    return [taken.who === who ? 200 : 409, taken];
  }
  if (method === 'DELETE' && !values.first) return [(await cancel(db, seat, who)) ? 200 : 404, seat];
  return [405, 'use GET, PUT or DELETE'];
};

const http = Number(values.http ?? 7601 + NODES.indexOf(self));
await runNode(
  [shop],
  async (node, stopping) => {
    const db = node.of(shop);
    await migrated(db, stopping);
    return createServer((request, response) => {
      answer(db, request)
        .catch((error: unknown) => [httpStatus(error), (error as Error).message] as const)
        .then(([status, body]) => response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`));
    }).listen(http, '127.0.0.1');
  },
  // Only the trial on this machine founds its cluster by itself. Any other deployment waits for "synod init".
  { env, init: process.env.SYNOD_PEERS === undefined },
);
console.log(`node ${self} serves http://127.0.0.1:${http}`);
