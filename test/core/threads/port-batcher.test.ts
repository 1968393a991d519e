import { VirtualScheduler } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { PortBatcher } from '../../../packages/core/src/threads/port-batcher.js';

test('flush posts the pending batch at once, and no batch is posted twice or empty', () => {
  const scheduler = new VirtualScheduler();
  const posts: object[] = [];
  const batcher = new PortBatcher<{ words: readonly string[] }>({ post: (message) => void posts.push(message) }, scheduler, 0);
  batcher.flush();
  batcher.add('words', 'early');
  batcher.flush();
  expect(posts).toEqual([{ words: ['early'] }]);
  batcher.add('words', 'late');
  scheduler.runUntil(1);
  expect(posts).toEqual([{ words: ['early'] }, { words: ['late'] }]);
});
