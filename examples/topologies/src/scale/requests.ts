import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { entries, type RunningNode, replicated } from 'synod';

export const stock = replicated({
  initial: entries<{ count: number }>(),
  commands: {
    add: (items, article: string) => ++(items.get(article) ?? items.set(article, { count: 0 })).count,
  },
  reads: { count: (items, article: string) => items.get(article)?.count ?? 0 },
});

export type Kind = 'write' | 'read';

const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const token = Buffer.from(JSON.stringify({ user: 'ada', may: ['add', 'count'] }));
const signature = sign('sha256', token, privateKey);

/** Handles the n-th request like a typical application: it first authenticates the caller, which takes 20 to 30 µs. */
export const handle = async (node: RunningNode, kind: Kind, n: number): Promise<string> => {
  if (!verify('sha256', token, publicKey, signature)) throw new Error('this token is forged');
  const article = `article ${n % 1000}`;
  const count = await (kind === 'write' ? node.of(stock).add(article) : node.of(stock).count(article));
  return JSON.stringify({ article, count });
};
