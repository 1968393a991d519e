import { EagerCheckpointer, type Effect, Effects } from '@synod/core/consensus';
import { expect, test } from 'vitest';

const bench = () => {
  const checkpoints: number[] = [];
  let state = 0;
  const effects = new Effects((effect: Effect) => {
    if (effect.effect !== 'checkpoint') return;
    expect(effect.then).toEqual({ kind: 'checkpointed' });
    const [bytes, ...more] = effect.state;
    expect(more).toEqual([]);
    checkpoints.push(bytes?.[0] as number);
  });
  const kept = new EagerCheckpointer(effects, () => Uint8Array.of(state));
  const change = (to: number): void => {
    state = to;
    kept.persisted();
  };
  return { kept, change, checkpoints };
};

test('a change triggers a checkpoint', () => {
  const { change, checkpoints } = bench();
  change(1);
  expect(checkpoints).toEqual([1]);
});

test('changes during a checkpoint share the next one, which has the newest state', () => {
  const { kept, change, checkpoints } = bench();
  for (const to of [1, 2, 3]) change(to);
  expect(checkpoints).toEqual([1]);
  kept.checkpointed();
  expect(checkpoints).toEqual([1, 3]);
});

test('no further checkpoint is written without a change', () => {
  const { kept, change, checkpoints } = bench();
  change(1);
  kept.checkpointed();
  expect(checkpoints).toEqual([1]);
  change(2);
  expect(checkpoints).toEqual([1, 2]);
});
