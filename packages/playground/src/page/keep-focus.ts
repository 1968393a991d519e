const isUsable = (element: Element): boolean => element.isConnected && !element.matches(':disabled');

/**
 * Moves the keyboard focus to the nearest remaining ancestor when the focused control is removed or disabled. The browser would drop it to
 * the body, which has no focus ring and no position on the page.
 */
export const keepFocusWithin = (root: HTMLElement): void => {
  /** The element that has the keyboard focus, followed by its ancestors. */
  let path: readonly (HTMLElement | SVGElement)[] = [];
  root.addEventListener('focusin', (event) => {
    const elements = event.composedPath().filter((each) => each instanceof HTMLElement || each instanceof SVGElement);
    path = elements[0]?.matches(':focus-visible') ? elements : [];
  });
  addEventListener('pointerdown', () => {
    path = [];
  });
  new MutationObserver(() => {
    const nearest = path.find(isUsable);
    if (nearest === undefined || nearest === path[0]) return;
    if (nearest.tabIndex < 0) nearest.tabIndex = -1;
    nearest.focus({ preventScroll: true });
  }).observe(root, { subtree: true, childList: true, attributeFilter: ['disabled'] });
};
