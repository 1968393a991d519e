import type { Point, Size } from './geometry.js';

/** A rectangle in the viewport, in px. `x` and `y` are its top left corner. */
type Box = Point & Size;

/** Min distance in px between a panel and the edge of the viewport. `scene.css` limits the panel's size accordingly. */
const EDGE_MARGIN_PX = 8;

/**
 * Returns the top left corner of a panel: beside `anchor` if it fits there, and otherwise below or above it. The panel always lies within
 * the viewport, even if it then covers the anchor.
 */
export const placePanel = (anchor: Box, panel: Size, viewport: Size): Point => {
  const clamp = (start: number, side: 'width' | 'height'): number =>
    Math.max(EDGE_MARGIN_PX, Math.min(start, viewport[side] - panel[side] - EDGE_MARGIN_PX));
  /** Returns the position next to the anchor on one axis, on the side with more space. */
  const nextTo = (start: number, side: 'width' | 'height'): number =>
    start + anchor[side] / 2 <= viewport[side] / 2 ? start + anchor[side] : start - panel[side];
  const x = nextTo(anchor.x, 'width');
  const fitsBeside = clamp(x, 'width') === x;
  return { x: clamp(x, 'width'), y: clamp(fitsBeside ? anchor.y : nextTo(anchor.y, 'height'), 'height') };
};
