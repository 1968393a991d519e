import { randomUUID } from 'node:crypto';
import { startNode } from 'synod';
import { cluster, shopAt } from './deployment.ts';
import { transportFor } from './transport.ts';

const shop = shopAt('web', process.argv[2] ?? 'classic');
const client = await startNode({ self: 'web', cluster }, transportFor('web'), shop);
const keys = Array.from({ length: 20 }, () => randomUUID());

for (let round = 1; ; round++) {
  const start = performance.now();
  for (const key of keys) {
    const count = await client.of(shop).Counter(key, { deadline: 120_000 }).add();
    if (count !== round) throw new Error(`a write was lost or repeated: counted ${count} in round ${round}`);
  }
  console.log(`${round * keys.length} writes checked, mean ${Math.round((performance.now() - start) / keys.length)} ms`);
}
