import { describe, expect, test } from 'vitest';
import {
  DEFAULTS,
  fitToFrameSize,
  type MultiPaxosSettings,
  withDefaults,
} from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';

const MIB = 1024 * 1024;

const on = (maxFrameBytes: number, settings: MultiPaxosSettings = {}) => {
  const { commandBytes, batchBytes, resultBytes } = fitToFrameSize(withDefaults(settings), settings, maxFrameBytes);
  return { commandBytes, batchBytes, resultBytes };
};

describe('the sizes of messages', () => {
  test('are the defaults on a transport that carries them', () => {
    expect(on(16 * MIB)).toEqual({ commandBytes: MIB, batchBytes: 65_536, resultBytes: 2 * MIB });
  });

  test('shrink to fit a transport with small frames, such as NATS with its defaults', () => {
    expect(on(MIB)).toEqual({ commandBytes: 640 * 1024, batchBytes: 65_536, resultBytes: 704 * 1024 });
  });

  test('are left alone where they were set, and refused if they do not fit', () => {
    expect(on(MIB, { commandBytes: 1000 })).toEqual({ commandBytes: 1000, batchBytes: 65_536, resultBytes: 704 * 1024 });
    expect(on(MIB, { batchBytes: 128 * 1024 }).commandBytes).toBe(576 * 1024);
    for (const settings of [{ commandBytes: MIB }, { resultBytes: MIB }, { batchBytes: MIB }])
      expect(() => on(MIB, settings)).toThrow(/allow messages of up to \d+ bytes, but the transport carries at most 1048576\. Lower them/);
  });

  test('of batches shrink too, if they would leave no space for a command', () => {
    expect(on(385 * 1024)).toEqual({ commandBytes: 1024, batchBytes: 65_536, resultBytes: 65 * 1024 });
    expect(on(384 * 1024)).toEqual({ commandBytes: 32 * 1024, batchBytes: 32 * 1024, resultBytes: 64 * 1024 });
    expect(on(384 * 1024, { commandBytes: 60 * 1024 }).batchBytes).toBe(4096);
    expect(on(322 * 1024)).toEqual({ commandBytes: 1024, batchBytes: 1024, resultBytes: 2048 });
  });

  test('are rejected with the floor, and without advice to lower them, if the frames are too small for any log', () => {
    for (const settings of [{}, { commandBytes: 1024, batchBytes: 1024, resultBytes: 1024 }])
      for (const bytes of [322 * 1024 - 1, 65_536])
        expect(() => on(bytes, settings)).toThrow(
          `at most ${bytes} bytes, but a log needs at least 329728 (322 KiB) with any options. Raise`,
        );
  });
});

describe('options', () => {
  test('that are partly given keep the remaining defaults, at any depth', () => {
    const whole = withDefaults({ retry: 200.5, window: { slots: 8 }, election: { max: 9000 } });
    expect(whole).toEqual({
      ...DEFAULTS,
      retry: 200.5,
      window: { slots: 8, bytes: DEFAULTS.window.bytes },
      election: { min: DEFAULTS.election.min, max: 9000 },
    });
    expect(withDefaults({})).toEqual(DEFAULTS);
  });
});
