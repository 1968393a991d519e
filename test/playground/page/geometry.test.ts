import { CARD, GAP, placesOf, pointOnPath, sizeFor } from '@synod/playground/page/geometry';
import { expect, test } from 'vitest';

test('the path between two nodes ends at the edges of their cards, in both directions', () => {
  const places = placesOf(['a', 'b', 'c'], sizeFor(3, false));
  for (const [one, from] of places)
    for (const [other, to] of places) {
      if (one === other) continue;
      for (const [part, card] of [
        [0, from],
        [1, to],
      ] as const) {
        const { x, y } = pointOnPath(from, to, part);
        const outside = Math.max(Math.abs(x - card.x) - CARD.width / 2, Math.abs(y - card.y) - CARD.height / 2);
        expect(outside, `${one} → ${other}`).toBeCloseTo(GAP);
      }
    }
});

test.each([3, 4, 5, 6, 7, 8])('on a phone, the cards of %i nodes do not overlap', (count) => {
  const places = [...placesOf([...'abcdefgh'.slice(0, count)], sizeFor(count, true)).values()];
  for (const [i, one] of places.entries())
    for (const other of places.slice(i + 1))
      expect(Math.max(Math.abs(one.x - other.x) - CARD.width, Math.abs(one.y - other.y) - CARD.height)).toBeGreaterThan(0);
});
