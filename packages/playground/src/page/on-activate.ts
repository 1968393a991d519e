/**
 * Returns a key handler that activates an SVG button on Enter or Space. It prevents the default action, because the panel that opens may
 * take the focus and be activated by the same key press.
 */
export const onActivate =
  (press: () => void) =>
  (event: KeyboardEvent): void => {
    if ((event.key !== 'Enter' && event.key !== ' ') || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    press();
  };
