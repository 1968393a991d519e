import { useEffect, useState } from 'preact/hooks';

/** A hook that tracks whether a CSS media query matches. */
export const useMedia = (query: string): boolean => {
  const [holds, set] = useState(() => matchMedia(query).matches);
  useEffect(() => {
    const media = matchMedia(query);
    const look = (): void => set(media.matches);
    media.addEventListener('change', look);
    return () => media.removeEventListener('change', look);
  }, [query]);
  return holds;
};
