import { readFileSync } from 'node:fs';

/** Sends a request to a protected route of a node that has no secret, with the token from the file that its refusal names. */
export const fetchAsOperator = async (url: string, init: RequestInit = {}): Promise<Response> => {
  const refusal = await fetch(new URL('/traces', url));
  await refusal.arrayBuffer();
  const token = readFileSync(decodeURIComponent(refusal.headers.get('synod-token-file') ?? ''), 'utf8').trim();
  return fetch(url, { ...init, headers: { authorization: `Bearer ${token}` } });
};
