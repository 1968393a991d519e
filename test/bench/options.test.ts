import { expect, test } from 'vitest';
import { onlyOptions } from '../../packages/redis-store/dist/cli-helpers.js';
import { OPTIONS, parseBenchOptions } from './src/options.js';

test.each([
  [
    '--connections 50 --transport memory',
    '--transport: found "memory" with --connections; allowed are the others, since the nodes are processes',
  ],
  ['--replace 10 --transport memory', '--transport: found "memory" with --replace; allowed are the others, since the nodes are processes'],
  ['--against etcd', '--against: found without --connections; allowed is with it'],
  ['--replace 10 --protocol epaxos', '--replace: found with --protocol epaxos, whose members are for good those that the store began with'],
  ['--scale 1 --protocol epaxos', '--scale: found with --protocol epaxos, whose nodes all play every role'],
])('the combination %s is refused', (args, message) => {
  expect(() => parseBenchOptions(onlyOptions(OPTIONS, args.split(' ')))).toThrow(message);
});
