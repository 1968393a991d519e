/** Runs a node whose heap becomes large, and prints the flags of V8 that were set before and after that. */
import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { setImmediate } from 'node:timers/promises';
import v8 from 'node:v8';
import { replicated } from '@synod/core';
import { runNode } from '@synod/run';

const flags = [];
const { setFlagsFromString } = v8;
v8.setFlagsFromString = (flag) => {
  flags.push(flag);
  setFlagsFromString(flag);
};
syncBuiltinESMExports();

/** Returns the flags that were set up to the end of a full collection. */
const collect = async () => {
  const collections = new EventTarget();
  const observer = new PerformanceObserver((list) => {
    if (list.getEntries().some(({ detail }) => detail.kind === 4)) collections.dispatchEvent(new Event('full'));
  });
  observer.observe({ entryTypes: ['gc'] });
  globalThis.gc();
  await Promise.all([once(collections, 'full'), setImmediate()]);
  observer.disconnect();
  return flags.splice(0);
};

await using _ = await runNode([replicated({ initial: {}, commands: {} })]);
const small = await collect();
globalThis.ballast = Array.from({ length: 16 }, () => new Array(1024 * 1024).fill(0.5));
console.log(`flags: ${JSON.stringify({ small, large: await collect() })}`);
