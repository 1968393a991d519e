import type { NodeView, Update } from '@synod/playground/history';
import { Player } from '@synod/playground/page/player';
import { expect, test } from 'vitest';

const NOTHING: Omit<Update, 'now'> = { nodes: [], flights: [], lost: [], lines: [], members: [] };

test('playback continues although the simulation, which counts whole µs, stops just before the requested time', () => {
  const asked: number[] = [];
  const port = { postMessage: (request: object) => void asked.push('until' in request ? Number(request.until) : 0) };
  const player = new Player(port, { protocol: 'synod', nodes: 3, seed: 1, acts: [] }, 0.1234567, () => {});
  player.isPlaying = true;
  for (let i = 0; i < 50; i++) {
    const until = asked.at(-1) as number;
    if (until > player.recording.end) player.handleResponse({ history: 1, update: { ...NOTHING, now: Math.floor(until * 1000) / 1000 } });
    player.advance(1000);
  }
  expect(player.time).toBeGreaterThan(100);
});

/** Returns a player with a recording of 5000 ms, in which node a changes at these times. */
const playing = (...times: readonly number[]): Player => {
  const player = new Player({ postMessage: () => {} }, { protocol: 'synod', nodes: 3, seed: 1, acts: [] }, 0, () => {});
  const nodes = times.map((at) => ({ at, view: { node: 'a', ballot: String(at) } as NodeView }));
  player.handleResponse({ history: 1, update: { ...NOTHING, nodes, now: 5000 } });
  return player;
};

test('neither playing nor stepping passes `stopsAt`', () => {
  const player = playing(10, 20, 30);
  player.stopsAt = 20;
  player.step();
  player.step();
  player.step();
  expect(player.time).toBe(20);
  player.seek(0);
  player.isPlaying = true;
  for (let i = 0; i < 50; i++) player.advance(100);
  expect([player.time, player.isPlaying]).toEqual([20, false]);
});

test('a step reports the idle time that it skipped, and seeking resets it', () => {
  const player = playing(10, 4000);
  player.step();
  expect(player.skippedMs).toBe(10);
  player.step();
  expect(player.skippedMs).toBe(3990);
  player.seek(4000);
  expect(player.skippedMs).toBe(0);
});

test('with reduced motion, playback jumps from event to event, and merges close events', () => {
  const player = playing(10, 11, 12, 100, 200);
  player.isReducedMotion = true;
  player.isPlaying = true;
  const shown = new Set<number>();
  for (let i = 0; i < 150; i++) if (player.advance(100)) shown.add(player.time);
  expect([...shown]).toEqual([10, 12, 100, 200, 5000]);
});

test('a step back undoes the last step, and stops at `startsAt`', () => {
  const player = playing(10, 20, 30);
  player.seek(15);
  player.startsAt = 15;
  const shown = ['step', 'step', 'back', 'back', 'back'].map((way) => {
    player[way as 'step' | 'back']();
    return player.time;
  });
  expect(shown).toEqual([20, 30, 20, 15, 15]);
});

test('playing to the next caption skips idle periods, and reports their length', () => {
  const player = playing(10, 20, 3000, 4900);
  player.marks = [20, 3000, 4900];
  const shown: number[] = [];
  for (let caption = 0; caption < 3; caption++) {
    let seconds = 0;
    player.playToNextMark();
    for (; player.isPlaying && seconds < 100; seconds += 0.1) player.advance(100);
    expect(seconds).toBeLessThan(5);
    shown.push(player.time);
  }
  expect(shown).toEqual([20, 3000, 4900]);
  expect(player.skippedMs).toBeGreaterThan(1_800);
});

test('playback that resumes before the next frame passes the mark at which it has stopped', () => {
  const player = playing(10, 20, 30);
  player.marks = [20];
  player.playToNextMark();
  while (player.isPlaying) player.advance(100);
  player.isPlaying = true;
  player.advance(100);
  expect([player.time, player.isPlaying]).toEqual([21, true]);
});

test('playing to a caption pauses once concurrent messages have arrived', () => {
  const player = playing(90);
  const flight = { from: 'a', messages: ['prepare 1.a'], isRoutine: false, leaves: 0 };
  const flights = [
    { ...flight, id: 0, to: 'b', arrives: 20 },
    { ...flight, id: 1, to: 'c', arrives: 23 },
  ];
  player.handleResponse({ history: 1, update: { ...NOTHING, flights, now: 5000 } });
  player.marks = [90];
  player.playToNextMark();
  const stood = new Map<number, number>();
  while (player.isPlaying) {
    player.advance(20);
    stood.set(player.time, (stood.get(player.time) ?? 0) + 20);
  }
  const rests = [...stood].filter(([, ms]) => ms > 500);
  expect(rests).toEqual([[24.5, expect.any(Number)]]);
  expect(player.time).toBe(90);
});

test('stepping or seeking before the first update stays at the start of the lesson', () => {
  const player = new Player({ postMessage: () => {} }, { protocol: 'synod', nodes: 3, seed: 1, acts: [] }, 700, () => {});
  player.startsAt = 700;
  player.step();
  player.back();
  player.seek(0);
  expect(player.time).toBe(700);
});

test('with manual delivery, each action takes effect before the next one, however fast the user clicks', () => {
  const player = new Player({ postMessage: () => {} }, { protocol: 'synod', nodes: 3, seed: 1, byHand: true, acts: [] }, 500, () => {});
  player.addActions({ do: 'propose', node: 'a', text: 'tea' });
  player.addActions({ do: 'propose', node: 'c', text: 'coffee' });
  expect(player.scene.acts.map(({ at }) => at)).toEqual([500, 535]);
  expect(player.time).toBe(535);
});
