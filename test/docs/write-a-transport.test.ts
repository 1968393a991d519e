import { expect, test } from 'vitest';
import { textOf } from './blocks.js';

test('the page names every conformance test for brokers', () => {
  const cases = [...textOf('packages/core/src/testing/transport/broker.ts').matchAll(/\.addTest\('([^']+)'/g)].map(([, name]) => name);
  const [, section = ''] = textOf('docs/write-a-transport.md').split('\n### Conformance tests for brokers\n');
  expect([...section.matchAll(/^- \*(.*)\*[;.]$/gm)].map(([, name]) => name)).toEqual(cases);
});
