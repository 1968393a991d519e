/**
 * Returns a key handler that activates an SVG button on Enter. It prevents the default action, because the panel that opens may take the
 * focus and be activated by the same key press.
 */
export const onEnter =
  (press: () => void) =>
  (event: KeyboardEvent): void => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    press();
  };
