/** Returns the attributes that make an SVG element a button, since an HTML button cannot be part of a picture. */
export const svgButton = (label: string, press: () => void) => ({
  role: 'button' as const,
  tabindex: 0,
  'aria-label': label,
  onClick: press,
  onKeyDown: (event: KeyboardEvent): void => {
    if ((event.key !== 'Enter' && event.key !== ' ') || event.altKey || event.ctrlKey || event.metaKey) return;
    // The panel that opens may take the focus, and would be activated by the same key press.
    event.preventDefault();
    press();
  },
});
