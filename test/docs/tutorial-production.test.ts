import { expect, test } from 'vitest';
import { parseConfig } from '../../packages/redis-store/src/config.js';
import { blocksOf } from './blocks.js';

const blocks = blocksOf('docs/tutorial-production.md').map(({ code }) => code);
const blockStarting = (text: string): string => blocks.find((code) => code.startsWith(text)) ?? '';

test('the production tutorial has a valid configuration, before and after the restore', () => {
  const file = JSON.parse(blockStarting('{')) as object;
  expect(parseConfig(file, 'store.json', '/shop')).toMatchObject({
    cluster: 'shop',
    tls: { ca: '/shop/ca.pem' },
    redis: { tls: { cert: '/shop/redis.pem' } },
  });
  const restored = { ...file, ...JSON.parse(`{${blockStarting('"cluster"')}}`) };
  expect(parseConfig(restored, 'store.json', '/shop')).toMatchObject({ cluster: 'shop-2', data: '/shop/data-2' });
});
