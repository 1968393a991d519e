import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { placePanel } from './panel-placement.js';
import { useWindowEvent } from './use-window-event.js';

interface Props {
  readonly close: () => void;
  readonly children: ComponentChildren;
}

const selectionOf = (panel: HTMLElement): Element | null | undefined => panel.parentElement?.querySelector('.selected');

const place = (panel: HTMLElement | null): void => {
  const selection = panel && selectionOf(panel);
  if (!panel || !selection) return;
  const box = selection.getBoundingClientRect();
  const anchor = selection.matches('.link') ? new DOMRect(box.x + box.width / 2, box.y + box.height / 2) : box;
  const { clientWidth: width, clientHeight: height } = document.documentElement;
  const { x, y } = placePanel(anchor, panel.getBoundingClientRect(), { width, height });
  panel.style.translate = `${Math.round(x)}px ${Math.round(y)}px`;
};

/** A panel next to the selected node or link of the diagram that contains it. It stays within the viewport, and scrolls if it must. */
export const Popover = ({ close, children }: Props) => {
  const panel = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const [box, opener] = [panel.current as HTMLElement, document.activeElement as HTMLElement | SVGElement | null];
    box.showPopover();
    place(box);
    const observer = new ResizeObserver(() => place(box));
    for (const element of [box, document.body]) observer.observe(element);
    // Move the focus into the panel for keyboard users, and restore it when the panel closes.
    if (opener?.matches(':focus-visible')) box.querySelector<HTMLElement>('input, button')?.focus();
    return () => {
      observer.disconnect();
      if (box.contains(document.activeElement)) opener?.focus();
    };
  }, []);
  useWindowEvent('resize', () => place(panel.current));
  useWindowEvent('scroll', () => place(panel.current));
  // After a click, the focus is outside the panel.
  useWindowEvent('keydown', ({ key }) => key === 'Escape' && close());
  // A click on the selection toggles it, so closing here, as an automatic popover does, would open the panel again.
  useWindowEvent('pointerdown', ({ target }) => {
    const box = panel.current;
    if (box && ![box, selectionOf(box)].some((element) => element?.contains(target as Node))) close();
  });
  return (
    <div ref={panel} class="beside" popover="manual">
      <div>{children}</div>
      <button type="button" class="close" aria-label="close" onClick={close}>
        ✕
      </button>
    </div>
  );
};
