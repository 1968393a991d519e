import { entries, replicated } from '@synod/core';
import { PATIENT, print, printOutcome, startThreeNodes, stopAll, take, VALUES } from './support/index.mjs';

const box = replicated({
  name: 'box',
  initial: { content: null },
  commands: {
    put: (value, content) => {
      value.content = content;
    },
    refuse: (value) => {
      value.content = 'half done';
      throw Object.assign(new Error('refused'), { code: 'REFUSED' });
    },
  },
  reads: { get: (value) => value.content },
});
const stock = replicated({
  name: 'stock',
  initial: entries(),
  commands: { add: (items, article) => ++(items.get(article) ?? items.set(article, { count: 0 })).count },
  reads: { count: (items, article) => items.get(article)?.count },
});

const nodes = await startThreeNodes([box, stock]);
const [a, b] = nodes;
print('concurrent commands', await Promise.all(['lamp', 'desk', 'lamp'].map((article) => a.of(stock).add(article, PATIENT))));
print('read at a position', await b.of(stock).count('lamp', { ...PATIENT, consistency: 'sequential', atLeast: a.of(stock).position }));
print(
  'changes',
  (await take(3, b.of(stock).changes())).map(({ command, result }) => [command, result]),
);
for (const [name, value] of Object.entries(VALUES))
  await printOutcome(`stored ${name}`, async () => {
    await a.of(box).put(value, PATIENT);
    return b.of(box).get(undefined, PATIENT);
  });
await printOutcome('oversized command', () => a.of(box).put('x'.repeat(20_000_000), PATIENT));
await printOutcome('command that throws', () => a.of(box).refuse(undefined, PATIENT));
await printOutcome('value after that command', () => b.of(box).get(undefined, PATIENT));
await stopAll(nodes);
await printOutcome('call to a stopped node', () => a.of(box).put(1));
