import KeyvRedis from '@keyv/redis';
import { createCache } from 'cache-manager';
import Keyv from 'keyv';

const cache = createCache({ stores: [new Keyv({ store: new KeyvRedis(process.argv[2]), namespace: 'prices' })] });
await cache.set('apple', 10, 60_000);
const replies = [await cache.get('apple'), await cache.del('apple'), (await cache.get('apple')) ?? 'gone'];
await cache.mset([{ key: 'pear', value: 1 }]);
replies.push(await cache.clear(), (await cache.get('pear')) ?? 'gone');
console.log(JSON.stringify(replies));
process.exit();
