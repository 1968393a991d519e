import { type ClientOf, colocated, replicated } from '@synod/core';
import { type Model, type NodeParts, simulate, simulateAsync, type Workload } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { from } from 'rxjs';
import { expect, test } from 'vitest';

const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
const model: Model<number> = { initial: 0, step: (total) => ({ state: total + 1, result: total + 1 }) };
const ADDS = { next: () => ({ op: 'add' }), probe: () => ({ op: 'add' }) };
const OPTIONS = {
  ...{ seed: 1, duration: 200, clients: 1, topology: colocated(['a', 'b', 'c']), group: () => counter, model, invariants: [] },
  storage: ({ disk }: NodeParts) => logStorage({ disk }),
};

test("a workload gets the value's client, with its named methods", async () => {
  const workload: Workload<ClientOf<typeof counter>> = { ...ADDS, ask: (client, _, deadline) => from(client.add(1, { deadline })) };
  expect((await simulateAsync({ ...OPTIONS, workload })).verdict).toEqual({ verdict: 'passed' });
});

test("a workload may have the client type of the value or of the value's group, or none", () => {
  const ofValue: Workload<ClientOf<typeof counter>> = { ...ADDS, ask: (client, _, deadline) => client.submit$({ add: 1 }, { deadline }) };
  const ofGroup: Workload<ClientOf<typeof counter.group>> = {
    ...ADDS,
    ask: (client, _, deadline) => client.submit$(['add', 1], { deadline }),
  };
  const runs = [
    simulate({ ...OPTIONS, workload: ofValue }),
    simulate({ ...OPTIONS, workload: ofGroup }),
    simulate({ ...OPTIONS, workload: { ...ADDS, ask: (client, _, deadline) => client.submit$(['add', 1], { deadline }) } }),
  ];
  expect(runs.map(({ verdict, hash }) => [verdict, hash])).toEqual(Array(3).fill([{ verdict: 'passed' }, runs[0]?.hash]));
});
