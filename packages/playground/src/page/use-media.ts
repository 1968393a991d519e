import { useEffect, useState } from 'preact/hooks';

export const useMedia = (query: string): boolean => {
  const [isMatch, set] = useState(() => matchMedia(query).matches);
  useEffect(() => {
    const media = matchMedia(query);
    const update = (): void => set(media.matches);
    update();
    media.addEventListener('change', update);
    return () => media.removeEventListener('change', update);
  }, [query]);
  return isMatch;
};
