import type { Program } from '../program.js';
import { CORE, COUNTERS } from '../snippets.js';

const EXAMPLE = 'examples/custom-transport';

/** The programs of the pages about custom transports. */
export const TRANSPORT_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/extend/transport.md': [
    {
      before: `${CORE}
import { redisTransport } from '../../../${EXAMPLE}/dist/index.js';
import { startRedis } from '../../../${EXAMPLE}/dist/testing/index.js';
${COUNTERS}
const redis = await startRedis();
const { url } = redis;
const cluster = colocated(['a', 'b']);
const other = await startNode({ self: 'b', cluster }, redisTransport(url), memoryStorage(), counters);`,
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });
await Promise.all([node.stop(), other.stop()]);
await redis.kill();`,
      expected: 2,
    },
  ],
};
