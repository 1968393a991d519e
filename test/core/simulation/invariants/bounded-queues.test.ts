import { describe, expect, test } from 'vitest';
import { boundedQueues } from '../../../../packages/core/src/simulation/invariants/bounded-queues.js';
import { watch } from './watched-replicas.js';

describe('BoundedQueues', () => {
  test('is violated by a status sample in which a queue exceeds its limit', () => {
    const { violations, observer } = watch(boundedQueues(10));
    observer.sampled?.('a', { queue: 10, groups: {} });
    observer.sampled?.('b', { queue: 11, groups: {} });
    expect(violations).toEqual(['11 messages are queued at b; the limit is 10']);
  });
});
