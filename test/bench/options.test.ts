import { expect, test } from 'vitest';
import { onlyOptions } from '../../packages/redis-store/dist/cli-helpers.js';
import { HELP, OPTIONS, parseBenchOptions } from './src/options.js';

test.each([
  ['--connections 50 --transport memory', '--transport: found "memory" with --connections, whose nodes are processes'],
  ['--replace 10 --transport memory', '--transport: found "memory" with --replace, whose nodes are processes'],
  ['--against etcd', '--against requires --connections'],
  ['--replace 10 --protocol epaxos', '--replace does not work with --protocol epaxos, whose members are fixed'],
  ['--scale 1 --protocol epaxos', '--scale does not work with --protocol epaxos, whose nodes have all roles'],
  ['--only lone', '--only requires --counts or --publish'],
  [
    '--publish --only lone',
    '--only: found "lone"; expected one of products, etcd, rivals, actors, restate, transports, networks, watches, failover, overload, pauses',
  ],
])('the combination %s is refused', (args, message) => {
  expect(() => parseBenchOptions(onlyOptions(OPTIONS, args.split(' ')))).toThrow(message);
});

test('by default, the store is measured over ZeroMQ and with files, like the bare loop', () => {
  expect(parseBenchOptions(onlyOptions(OPTIONS, []))).toMatchObject({
    protocols: ['multi-paxos'],
    transports: ['zmq'],
    storages: ['file'],
  });
});

test('the help describes every option', () => {
  expect(Object.keys(OPTIONS).filter((name) => !HELP.includes(`\n  --${name} `))).toEqual(['help']);
});
