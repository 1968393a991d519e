import { expect, test } from 'vitest';
import { parseConfig } from '../../../packages/redis-store/src/config.js';
import { gettingStartedText } from '../../../packages/redis-store/src/operator/getting-started.js';
import { commandText } from '../../../packages/redis-store/src/operator/shell-command-hints.js';

/** Returns the commands that `npm start` suggests for these settings of the Redis port. */
const commandsWith = (redis: object = {}): readonly string[] => {
  const nodes = [1, 2, 3].map((i) => ({ id: `n${i}`, address: `tcp://127.0.0.1:710${i}`, redis: `127.0.0.1:700${i}` }));
  const config = parseConfig({ cluster: 'demo', data: 'data', redis, nodes }, 'kv.json', '/somewhere');
  return gettingStartedText(config, config.nodes).match(/(?<=^ {2}).* (GET|SET) .*/gm) ?? [];
};

test('the suggested commands have the flags that the port requires, and contain no password', () => {
  const cli = commandText('cli');
  expect(commandsWith()).toEqual([
    'redis-cli -p 7001 SET greeting hello',
    'redis-cli -p 7002 GET greeting',
    `${cli} -p 7001 SET greeting hello`,
    `${cli} -p 7002 GET greeting`,
  ]);
  expect(commandsWith({ requirepass: 'x', users: { shop: 'y' } })[0]).toBe('redis-cli -p 7001 --askpass SET greeting hello');
  expect(commandsWith({ users: { shop: 'y' } }).at(-1)).toBe(`${cli} -p 7002 --user shop --askpass GET greeting`);
  expect(commandsWith({ requirepass: 'x', tls: { cert: 'c', key: 'k' } })).toEqual([
    'redis-cli -p 7001 --tls --insecure --askpass SET greeting hello',
    'redis-cli -p 7002 --tls --insecure --askpass GET greeting',
  ]);
  expect(commandsWith({ tls: { cert: 'c', key: 'k', ca: 'a' } })).toEqual([]);
});
