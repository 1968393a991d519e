import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import Redlock from 'redlock';

const redis = new Redis(process.argv[2]);
const locks = new Redlock([redis], { retryCount: 0 });
const acquire = () =>
  locks.acquire(['lock'], 600_000).then(
    (lock) => lock,
    () => 'taken',
  );
const lock = await acquire();
const replies = [await acquire()];
await lock.release();
replies.push((await acquire()) === 'taken' ? 'kept' : 'free again');
const limiter = new RateLimiterRedis({ storeClient: redis, points: 1, duration: 60 });
replies.push((await limiter.consume('user')).remainingPoints);
replies.push(
  await limiter.consume('user').then(
    () => 'let in',
    ({ msBeforeNext }) => (msBeforeNext > 0 ? 'turned away' : 'failed'),
  ),
);
console.log(JSON.stringify(replies));
process.exit();
