// ioredis, by the name that its version is installed under.
const [url, version] = process.argv.slice(2);
const { Redis } = await import(version);
const redis = new Redis(`${url}/4`, { connectionName: 'shop' });
redis.defineCommand('plus', { numberOfKeys: 1, lua: "return redis.call('INCRBY', KEYS[1], ARGV[1])" });
const replies = [
  await redis.set('a', 1, 'PX', 600_000),
  await redis.pipeline().incr('a').get('a').exec(),
  await redis.multi().incr('a').get('a').exec(),
  await redis.plus('a', 3),
];
await redis.flushdb();
console.log(JSON.stringify(replies));
process.exit();
