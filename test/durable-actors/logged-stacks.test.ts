import { colocated, type Logger, logger } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, onTestFinished, test, vi } from 'vitest';
import { consoleLogger } from '../../packages/core/src/actor/logger.js';
import { lineLogger } from '../../packages/run/src/default-parts.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

class Cart extends DurableActor {
  state = {};

  add(item: string): void {
    throw new TypeError(`no price for ${item}`, { cause: new Error('the list is empty') });
  }
}
const carts = durableActors({ actors: { Cart } });

test.each<[string, (node: string) => Logger]>([
  ['the default logger', consoleLogger],
  ['the logger of runNode', lineLogger],
])('%s prints the stack of a bug as indented lines', async (_, createLogger) => {
  let output = '';
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(console, 'warn').mockImplementation((text) => void (output += text));
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => Boolean((output += text)));
  const parts = [carts, logger({ ...createLogger('a'), info: () => {} })];
  const node = await new VirtualCluster({ topology: colocated(['a']), parts }).autoAdvance().startAsync('a');
  await expect(node.of(carts).Cart('ada').add('tea\nnode a: \u001b')).rejects.toThrow('no price');
  const [first, ...stack] = output.trimEnd().split('\n');
  expect(first).toMatch(/method add .* failed: TypeError: no price.*, at Cart\.add \(.*\)\. Caused by: Error: the list is empty, at /);
  expect(stack.slice(0, 3)).toEqual([
    '  TypeError: no price for tea',
    '  node a: \\u001b',
    expect.stringMatching(/^ +at Cart\.add \(.*logged-stacks\.test\.ts:\d+/),
  ]);
  expect(stack).toContain('  Caused by: Error: the list is empty');
});
