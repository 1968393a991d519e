import { describe, expect, test } from 'vitest';
import { ElectionTimeout } from '../../../../packages/core/src/consensus/election/election-timeout.js';
import { LastSeen } from '../../../../packages/core/src/consensus/election/last-seen.js';

describe('the election timeout', () => {
  test('grows on preemption, shrinks slowly with progress, and stays within its bounds', () => {
    const timeout = new ElectionTimeout(400, 5000, { uint32: () => 0xffff_ffff });
    expect(timeout.jittered()).toBeLessThan(400 + 400 / 3 + 1);
    for (let i = 0; i < 20; i++) timeout.preempted();
    expect(timeout.time).toBe(5000);
    timeout.progressed();
    expect(timeout.time).toBe(4980);
    for (let i = 0; i < 1000; i++) timeout.progressed();
    expect(timeout.time).toBe(400);
  });

  test('is based on the time of the last contact with each member', () => {
    const contact = new LastSeen(['a', 'b'], 100);
    contact.markSeen('b', 200);
    contact.markSeen('stranger', 300);
    expect([...contact.since(150)]).toEqual(['b']);
    expect([...contact.since(100)]).toEqual(['a', 'b']);
  });
});
