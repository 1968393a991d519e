import { expect, test } from 'vitest';
import { cgroupLimitBytes } from '../../../packages/core/src/memory/system-memory.js';

const V2 = '0::/shop.slice/shop.service\n';

test.each<[string, string, Record<string, string>, number]>([
  ['a parent', V2, { 'shop.slice/memory.max': '1000\n', 'shop.slice/shop.service/memory.max': 'max\n' }, 1000],
  [
    'the smallest of several',
    V2,
    { 'memory.max': '900', 'shop.slice/memory.high': '800', 'shop.slice/shop.service/memory.max': '1000' },
    800,
  ],
  ["a container's root", '0::/\n', { 'memory.max': '700' }, 700],
  ['a parent in version 1', '5:cpu:/other\n4:memory:/a/b\n', { 'memory/a/memory.limit_in_bytes': '600' }, 600],
  ['no sibling', V2, { 'other.slice/memory.max': '500' }, Number.POSITIVE_INFINITY],
  ['nothing without cgroups', '', {}, Number.POSITIVE_INFINITY],
])('the memory limit comes from %s', (_, groups, files, bytes) => {
  const read = (path: string): string => (path === '/proc/self/cgroup' ? groups : (files[path.replace('/sys/fs/cgroup/', '')] ?? ''));
  expect(cgroupLimitBytes(read)).toBe(bytes);
});
