// node-redis, by the name that its version is installed under; then its options, as JSON.
const [url, version, options] = process.argv.slice(2);
const { createClient } = await import(version);
const client = createClient({ url: `${url}/3`, name: 'shop', ...JSON.parse(options) });
const errors = [];
client.on('error', ({ message }) => errors.push(message));
await client.connect();
const replies = [
  await client.set('a', '1', { EX: 600 }),
  await client.incr('a'),
  await client.mGet(['a', 'none']),
  await client.multi().set('b', '2').get('b').exec(),
  await client.hSet('h', { f: 'v' }),
  { ...(await client.hGetAll('h')) },
  await client.dbSize(),
];
await client.flushDb();
console.log(JSON.stringify([...replies, errors]));
process.exit();
