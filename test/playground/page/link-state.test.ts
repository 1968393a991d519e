import type { Act } from '@synod/playground/history';
import { describeLink, linksAt } from '@synod/playground/page/link-state';
import { expect, test } from 'vitest';

test('the faults of a link are described for each direction until they are repaired', () => {
  const acts: readonly Act[] = [
    { at: 1, do: 'cut', from: 'a', to: 'b' },
    { at: 1, do: 'slow', from: 'b', to: 'a', ms: 100 },
    { at: 1, do: 'lose', from: 'b', to: 'a', perMille: 500 },
    { at: 2, do: 'mend', from: 'a', to: 'b' },
  ];
  const scene = { protocol: 'synod', nodes: 3, seed: 1, acts };
  const descriptions = (time: number) => [...linksAt(scene, time)].map(([way, state]) => `${way} ${describeLink(state)}`);
  expect(descriptions(0)).toEqual([]);
  expect(descriptions(1)).toEqual(['a→b ✂ cut', 'b→a slow, 50% loss']);
  expect(descriptions(2)).toEqual(['b→a slow, 50% loss']);
});
