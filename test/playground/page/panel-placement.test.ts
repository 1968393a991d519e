import { expect, test } from 'vitest';
import { placePanel } from '../../../packages/playground/src/page/panel-placement.js';

const CARD = { width: 100, height: 80 };
const PANEL = { width: 300, height: 200 };

test('a panel opens on the side with more space, or below or above its anchor if neither side has enough', () => {
  const place = (x: number, y: number, width: number) => placePanel({ x, y, ...CARD }, PANEL, { width, height: 700 });
  expect([place(50, 60, 1000), place(800, 60, 1000), place(100, 60, 320), place(100, 500, 320)]).toEqual([
    { x: 150, y: 60 },
    { x: 500, y: 60 },
    { x: 12, y: 140 },
    { x: 12, y: 300 },
  ]);
});

test.each([
  [320, 320],
  [667, 375],
  [2560, 320],
])('a panel lies within a viewport of %i by %i, wherever its anchor is', (width, height) => {
  const starts = (length: number) => Array.from({ length: 11 }, (_, i) => (i * (length + 400)) / 10 - 200);
  const corners = starts(width).flatMap((x) => starts(height).map((y) => placePanel({ x, y, ...CARD }, PANEL, { width, height })));
  expect(corners.filter(({ x, y }) => x < 0 || y < 0 || x + PANEL.width > width || y + PANEL.height > height)).toEqual([]);
});
