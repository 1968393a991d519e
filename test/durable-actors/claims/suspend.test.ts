import { calm } from '@synod/core/simulation';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, test } from 'vitest';
import { simulatedSuspend } from '../../support/simulated-suspend.js';
import { EPOCH_MS } from '../../support/virtual-cluster.js';
import { ActorCluster } from '../actor-cluster.js';

const SUSPEND_MS = 7_200_000;

test.each([
  ['connected', false],
  ['cut off', true],
])('a suspend during an async turn aborts it before it runs elsewhere, if its host is %s', async (_, isCutOff) => {
  const runs: { node: string; signal: AbortSignal; overlaps: boolean }[] = [];
  const partOf = (node: string) => {
    class Job extends DurableActor {
      state = { turns: 0 };
      begin() {
        this.send(Job, this.key).work();
      }
      async work() {
        const overlaps = runs.some(({ signal }) => !signal.aborted);
        runs.push({ node, signal: this.signal, overlaps });
        await cluster.sleep(2000);
        this.state.turns++;
      }
    }
    return durableActors({ actors: { Job } });
  };
  let suspendedMs = 0;
  const cluster = new ActorCluster(partOf, { network: calm, parts: () => [simulatedSuspend(() => suspendedMs)] });
  await cluster.sleep(1000);
  await cluster.actors('a').Job('x').begin();
  await cluster.sleep(1000);
  const [{ node: holder = '' } = {}] = runs;
  expect(runs).toHaveLength(1);
  const other = holder === 'a' ? 'b' : 'a';

  suspendedMs = SUSPEND_MS;
  for (const node of ['a', 'b', 'c']) cluster.clockOffsetsMs.set(node, SUSPEND_MS);
  if (isCutOff) cluster.isolate(holder);
  await cluster.sleep(7000);

  expect(runs.map(({ overlaps }) => overlaps)).toEqual([false, false]);
  expect(Object.values(cluster.node(other).status().groups)[0]?.logTime).toBeGreaterThan(EPOCH_MS + SUSPEND_MS);
  expect(await cluster.actors(other).Job.state('x')).toEqual({ turns: 1 });
});
