import { useWindowEvent } from './use-window-event.js';

const keyOf = (name: string): string => `synod playground ${name}`;

/**
 * Returns the state that `useSavedForReload` stored under `name`, if the user has reloaded the page or returned to it. Only the first
 * call does, so that later navigations within the page start afresh.
 */
export const takeReloadState = <State>(name: string): State | undefined => {
  try {
    const saved = JSON.parse(sessionStorage.getItem(keyOf(name)) ?? '{}') as {
      readonly url?: string;
      readonly at?: number;
      readonly state?: State;
    };
    sessionStorage.removeItem(keyOf(name));
    const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
    // A delayed update of the address may fall between the start of a reload and the unloading of the page.
    const isFromReplacedPage = navigation?.type === 'reload' && (saved.at ?? 0) >= performance.timeOrigin;
    return isFromReplacedPage || (navigation?.type !== 'navigate' && saved.url === location.href) ? saved.state : undefined;
  } catch {
    // The browser denies access to the storage if the user blocks cookies.
    return undefined;
  }
};

/** A hook that stores the result of `current` in the tab's storage when the page is unloaded. */
export const useSavedForReload = <State>(name: string, current: () => State): void =>
  useWindowEvent('pagehide', () =>
    sessionStorage.setItem(keyOf(name), JSON.stringify({ url: location.href, at: Date.now(), state: current() })),
  );
