import type { TracedEvent } from '@synod/core/tracing';
import { expect, test } from 'vitest';
import { WriteAhead } from '../simulator/src/explore/write-ahead.js';

const violationsOf = (...events: readonly (readonly [event: string, kind?: string])[]): string | undefined => {
  const rule = new WriteAhead();
  const hear = ([event, kind]: readonly [event: string, kind?: string]): string | undefined =>
    rule.observe({ event, node: 'a', role: 'acceptor', group: 'g', to: { node: 'b' }, message: { kind } } as unknown as TracedEvent);
  return events.map(hear).find((wrong) => wrong !== undefined);
};

test('an acceptor must persist its vote before it sends it', () => {
  expect(violationsOf(['deliver', 'accept'], ['persist'], ['send', 'accepted'])).toBeUndefined();
  expect(violationsOf(['deliver', 'accept'], ['send', 'accepted'], ['persist'])).toMatch('sends "accepted" before it writes');
});

test('a write in a later turn or incarnation is not attributed to an earlier message', () => {
  expect(violationsOf(['send', 'accepted'], ['deliver', 'accept'], ['persist'])).toBeUndefined();
  expect(violationsOf(['send', 'accepted'], ['crash'], ['persist'])).toBeUndefined();
});
