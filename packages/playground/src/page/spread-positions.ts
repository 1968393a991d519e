/**
 * Moves positions on a line apart until they are at least `gap` from each other, and returns them in the input order. None is placed before
 * `first`, if there is enough space.
 */
export const spread = (positions: readonly number[], gap: number, first: number): readonly number[] => {
  const order = positions.map((_, i) => i).sort((a, b) => (positions[b] as number) - (positions[a] as number) || a - b);
  const moved = [...positions];
  // The first pass goes from the highest position down, and lowers each to keep the gap. The second goes up, and raises any that are then
  // below `first` or too close.
  let next = Number.POSITIVE_INFINITY;
  for (const i of order) next = moved[i] = Math.min(positions[i] as number, next - gap);
  let last = first - gap;
  for (const i of order.reverse()) last = moved[i] = Math.max(moved[i] as number, last + gap);
  return moved;
};
