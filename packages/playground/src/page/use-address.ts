import { useEffect, useState } from 'preact/hooks';

/**
 * A hook that returns the URL fragment (the part after `#`) and a function that navigates to another, adding a browser history entry. It
 * also tracks manual changes of the URL.
 */
export const useAddress = (): readonly [address: string, go: (address: string) => void] => {
  const [address, set] = useState(() => location.hash.slice(1));
  useEffect(() => {
    const look = (): void => set(location.hash.slice(1));
    addEventListener('popstate', look);
    return () => removeEventListener('popstate', look);
  }, []);
  const go = (next: string): void => {
    if (next === location.hash.slice(1)) return;
    history.pushState(null, '', next === '' ? location.pathname : `#${next}`);
    set(next);
  };
  return [address, go];
};
