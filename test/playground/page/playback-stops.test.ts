import { stopsIn } from '@synod/playground/page/playback-stops';
import { expect, test } from 'vitest';

test('after a proposal, playback stops when the client receives its reply, and again after a timeout', () => {
  const acts = [{ at: 800, do: 'propose', node: 'a', text: 'tea' }] as const;
  const lines = [
    { at: 800, text: '800.000  client at a: wants tea' },
    { at: 870, text: '870.000  client at a: tea is executed' },
  ];
  expect(stopsIn({ protocol: 'multi-paxos', nodes: 3, seed: 1, acts }, { lines })).toEqual([870, 3800]);
});
