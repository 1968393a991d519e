import { useEffect, useState } from 'preact/hooks';

/**
 * A hook that returns the URL fragment (the part after `#`) and a function that navigates to another, adding a browser history entry. It
 * also tracks manual changes of the URL.
 */
export const useAddress = (): readonly [address: string, go: (address: string) => void] => {
  const [address, set] = useState(() => location.hash.slice(1));
  useEffect(() => {
    const update = (): void => set(location.hash.slice(1));
    addEventListener('popstate', update);
    return () => removeEventListener('popstate', update);
  }, []);
  const navigate = (next: string): void => {
    if (next === location.hash.slice(1)) return;
    history.pushState(null, '', next === '' ? location.pathname : `#${next}`);
    set(next);
  };
  return [address, navigate];
};
