import { useLayoutEffect, useRef } from 'preact/hooks';

/** A hook that passes the window's events of one type to the `listener` of the latest render. */
export const useWindowEvent = <Type extends keyof WindowEventMap>(type: Type, listener: (event: WindowEventMap[Type]) => void): void => {
  const latest = useRef(listener);
  latest.current = listener;
  useLayoutEffect(() => {
    const onEvent = (event: WindowEventMap[Type]): void => latest.current(event);
    addEventListener(type, onEvent);
    return () => removeEventListener(type, onEvent);
  }, [type]);
};
