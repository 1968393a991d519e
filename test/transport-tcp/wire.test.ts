import { expect, test } from 'vitest';
import { readHello, writeHello } from '../../packages/transport-tcp/src/wire.js';

test('a hello is accepted only with the same cluster name, the same protocol version and a valid node id', () => {
  const cluster = 'our shop\nin two lines';
  for (const hello of [
    { node: 'a', kind: 'node' } as const,
    { node: 'shop', kind: 'client' } as const,
    { node: 'a', kind: 'node', supportsInstances: true } as const,
  ])
    expect(readHello(writeHello(hello, cluster), cluster)).toEqual(hello);
  for (const other of ['another', 'our shop', `${cluster} more`, cluster.toUpperCase()])
    expect(() => readHello(writeHello({ node: 'a', kind: 'node' }, other), cluster)).toThrow('another cluster');
  expect(() => readHello(writeHello({ node: 'a b', kind: 'node' }, cluster), cluster)).toThrow('no valid node id');
  expect(() => readHello(Buffer.from('synod-tcp/1\na\nour shop'), cluster)).toThrow('does not speak synod-tcp/2');
  expect(() => writeHello({ node: 'a', kind: 'node' }, 'x'.repeat(1_024))).toThrow('use a shorter one');
});

test('unknown words after the kind in a hello are ignored, such as those of 0.14', () => {
  expect(readHello(Buffer.from('synod-tcp/2\nshop\nclient parts refusals\ntest'), 'test')).toEqual({ node: 'shop', kind: 'client' });
});

test.each([
  ['client', 'web.0a1b2c3d', 'web.0a1b2c3d'],
  ['client', 'admin.0a1b2c3d', undefined],
  ['client', 'a', undefined],
  ['node', 'web.0a1b2c3d', undefined],
] as const)('the %s web that claims the instance name %s gets %s', (kind, instance, accepted) => {
  expect(readHello(writeHello({ node: 'web', kind, instance }, 'shop'), 'shop').instance).toBe(accepted);
});
