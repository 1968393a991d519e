/** The page keeps the read-only token for as long as its tab is open. */
const STORAGE_KEY = 'synod read token';

export const readToken = (): string | undefined => sessionStorage.getItem(STORAGE_KEY) ?? undefined;

export const saveReadToken = (token: string): void => sessionStorage.setItem(STORAGE_KEY, token);

/** Returns the URL of the node's feed. `EventSource` cannot send a header. */
export const feedUrl = (): string => {
  const token = readToken();
  return token === undefined ? 'live' : `live?${new URLSearchParams({ token })}`;
};

/** Returns the URL of another node's page. That page has its own storage, so the fragment carries the token. */
export const pageUrlAt = (at: string): string => {
  const [fragment, token] = [new URLSearchParams(location.hash.slice(1)), readToken()];
  if (token !== undefined) fragment.set('token', token);
  return `http://${at}/${fragmentText(fragment)}`;
};

export const takeTokenFromUrl = (): void => {
  const fragment = new URLSearchParams(location.hash.slice(1));
  const token = fragment.get('token');
  if (token === null) return;
  saveReadToken(token);
  fragment.delete('token');
  history.replaceState(null, '', `${location.pathname}${fragmentText(fragment)}`);
};

const fragmentText = (fragment: URLSearchParams): string => (fragment.size === 0 ? '' : `#${fragment}`);
