import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { CARD, type Point, type Size } from './geometry.js';
import { useWindowEvent } from './use-window-event.js';

interface Props {
  /** The center of a node, or the two ends of a link. */
  readonly ends: readonly Point[];
  readonly size: Size;
  /** True if the screen is too narrow to place the popover beside the node or link. */
  readonly isNarrow: boolean;
  readonly close: () => void;
  readonly children: ComponentChildren;
}

const percent = (fraction: number): string => `${(100 * Math.min(1, Math.max(0, fraction))).toFixed(2)}%`;

/** A popover next to a node or link of the diagram, on the side with more space, or above or below it on a narrow screen. */
export const Popover = ({ ends, size, isNarrow, close, children }: Props) => {
  const panel = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const [box, opener] = [panel.current, document.activeElement as HTMLElement | SVGElement | null];
    box?.scrollIntoView({ block: 'nearest' });
    // Move the focus into the panel for keyboard users, and restore it when the panel closes.
    if (opener?.matches(':focus-visible')) box?.querySelector<HTMLElement>('input, button')?.focus();
    return () => {
      if (box?.contains(document.activeElement)) opener?.focus();
    };
  }, []);
  // After a click, the focus is outside the panel.
  useWindowEvent('keydown', ({ key }) => key === 'Escape' && close());
  const middle = (of: (end: Point) => number): number => ends.reduce((sum, end) => sum + of(end), 0) / ends.length;
  const [x, y] = [middle((end) => end.x), middle((end) => end.y)];
  const anchorSize = ends.length === 1 ? CARD : { width: 0, height: 0 };
  const isLeft = x <= size.width / 2;
  const isAbove = y <= size.height / 2;
  const side = percent((isLeft ? x + anchorSize.width / 2 : size.width - x + anchorSize.width / 2) / size.width);
  const from = isNarrow ? anchorSize.height / 2 : -anchorSize.height / 2;
  const style = {
    ...(isNarrow ? { left: 0, right: 0 } : { [isLeft ? 'left' : 'right']: side }),
    [isAbove ? 'top' : 'bottom']: percent(((isAbove ? y : size.height - y) + from) / size.height),
  };
  return (
    <div ref={panel} class="beside" style={style}>
      <div>{children}</div>
      <button type="button" class="close" aria-label="close" onClick={close}>
        ✕
      </button>
    </div>
  );
};
