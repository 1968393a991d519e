import { cp, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import * as ours from '@synod/core';
import { expect, test } from 'vitest';
import { buildOnce } from '../support/build-once.js';
import { LONG_DEADLINE } from '../support/single-node.js';

const CORE = dirname(dirname(fileURLToPath(import.meta.resolve('@synod/core'))));

/** Loads a second copy of the package, as a library with its own copy would. */
const another = async (): Promise<typeof ours> => {
  // Vitest would transform every module outside `node_modules`.
  const COPY = 'node_modules/core';
  const project = await buildOnce('second-core', async (directory) => {
    await cp(join(CORE, 'dist'), join(directory, COPY, 'dist'), { recursive: true, filter: (path) => !/\.(ts|map)$/.test(path) });
    await cp(join(CORE, 'package.json'), join(directory, COPY, 'package.json'));
    await symlink(join(CORE, 'node_modules'), join(directory, COPY, 'node_modules'));
  });
  return import(pathToFileURL(join(project, COPY, 'dist/index.js')).href);
};

test('instanceof recognizes the errors of another copy of the package by their class', async () => {
  const theirs = await another();
  const stopped = new theirs.StoppedError('STOPPED', 'x');
  expect(stopped.constructor).not.toBe(ours.StoppedError);
  expect(ours.isCallError(stopped)).toBe(true);
  expect(stopped instanceof ours.StoppedError && stopped instanceof ours.SynodError).toBe(true);
  expect(stopped instanceof ours.RefusedError).toBe(false);
  const overloaded = new theirs.OverloadedError('x');
  expect(overloaded instanceof ours.RefusedError && overloaded instanceof ours.OverloadedError).toBe(true);
  expect(new theirs.RefusedError('OVERLOADED', 'x') instanceof ours.OverloadedError).toBe(false);
  expect([new Error('x'), undefined, 'x', { name: 'StoppedError' }].some((other) => other instanceof ours.SynodError)).toBe(false);

  class Own extends ours.SynodError {}
  expect(new ours.SynodError('X', 'x') instanceof Own || stopped instanceof Own).toBe(false);
  expect(new Own('X', 'x') instanceof Own && new Own('X', 'x') instanceof theirs.SynodError).toBe(true);
});

test('a node runs groups defined by another copy of the package, and later versions of them', async () => {
  const theirs = await another();
  const commands = { add: (value: { total: number }, by: number) => (value.total += by) };
  const first = theirs.replicated({ initial: { total: 0 }, commands });
  const second = ours.replicated({ version: 2, before: first as never, migrate: (before: { total: number }) => before, commands });
  const orders = theirs.partitioned(
    'orders',
    2,
    theirs.multiPaxos(),
    theirs.state({ initial: { total: 0 }, apply: (value, by: number) => (value.total += by), read: (value, _: 'total') => value.total }),
  );
  const network = new ours.MemoryNetwork();
  const cluster = ours.colocated(['a']);
  const node = await ours.startNode({ self: 'a', cluster }, ours.memoryTransport(network), ours.memoryStorage(), second, orders as never);
  expect(await node.of(second).add(2, LONG_DEADLINE)).toBe(2);
  expect(
    await node
      .of(orders as unknown as ReturnType<typeof ours.partitioned<number, number, 'total', number>>)
      .submit('ada', 3, LONG_DEADLINE),
  ).toBe(3);
  await node.stop();
});
