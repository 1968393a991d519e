// A Sentinel client (ioredis or node-redis) that keeps writing, and prints each node that acknowledges a write.
const [library, ca, ...ports] = process.argv.slice(2);
const sentinels = ports.map((port) => ({ host: 'localhost', port: Number(port) }));

const connect = async () => {
  if (library === 'ioredis') {
    const { Redis } = await import('ioredis');
    const tls = { ca };
    return new Redis({ sentinels, name: 'synod', tls, sentinelTLS: tls, enableTLSForSentinelMode: true }).on('error', () => {});
  }
  const { createSentinel } = await import('redis');
  const options = { socket: { tls: true, ca } };
  const redis = createSentinel({ name: 'synod', sentinelRootNodes: sentinels, nodeClientOptions: options, sentinelClientOptions: options });
  await redis.on('error', () => {}).connect();
  return redis;
};

const redis = await connect();
for (;;) {
  try {
    const [, info] = await Promise.all([redis.set('greeting', 'hello'), redis.info('synod')]);
    console.log(`wrote at ${/synod_node:(\w+)/.exec(info)[1]}`);
  } catch (error) {
    console.log(`failed: ${error.message}`);
  }
  await new Promise((resolve) => setTimeout(resolve, 200));
}
