/**
 * Moves positions on a line apart until they are at least `gap` from each other, and returns them in the input order. None is placed before
 * `first`, if there is enough space.
 */
export const spread = (places: readonly number[], gap: number, first: number): readonly number[] => {
  const order = places.map((_, i) => i).sort((a, b) => (places[b] as number) - (places[a] as number) || a - b);
  const moved = [...places];
  // First push trailing positions back as far as possible, then push leading ones forward.
  let next = Number.POSITIVE_INFINITY;
  for (const i of order) next = moved[i] = Math.min(places[i] as number, next - gap);
  let last = first - gap;
  for (const i of order.reverse()) last = moved[i] = Math.max(moved[i] as number, last + gap);
  return moved;
};
