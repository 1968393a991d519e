import { useState } from 'preact/hooks';
import { useWindowEvent } from './use-window-event.js';

/**
 * A hook that returns the URL fragment (the part after `#`) and a function that navigates to another, adding a browser history entry. It
 * also tracks manual changes of the URL.
 */
export const useAddress = (): readonly [address: string, go: (address: string) => void] => {
  const [address, set] = useState(() => location.hash.slice(1));
  useWindowEvent('popstate', () => set(location.hash.slice(1)));
  const navigate = (next: string): void => {
    if (next === location.hash.slice(1)) return;
    history.pushState(null, '', next === '' ? location.pathname : `#${next}`);
    set(next);
  };
  return [address, navigate];
};
