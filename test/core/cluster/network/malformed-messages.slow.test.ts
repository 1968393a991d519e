import { inspect } from 'node:util';
import { UnknownOutcomeError } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { describe, expect, onTestFailed, test } from 'vitest';
import { byTier, FIRST_SEED, seeds } from '../../../support/tier.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';
import { PROTOCOLS, SERVICES } from './fuzzed-services.js';
import { MessageFuzzer } from './message-fuzzer.js';

const MEMBERS = ['a', 'b', 'c'];
const ROUNDS = byTier(1, 4);
const REPLAYS_PER_ROUND = 120;
const CALLS_PER_ROUND = 60;

describe.each(Object.entries(SERVICES))('%s', (_, createService) => {
  test.each(seeds(1, 25))('members keep serving, and keep every write, while a client sends faulty messages (seed %i)', async (seed) => {
    const random = new SeededRandom(seed);
    const fuzzer = new MessageFuzzer(MEMBERS, random);
    const service = createService((group) => fuzzer.groupPart(group));
    const cluster = new VirtualCluster({ parts: service.parts, seed }).startAll();
    onTestFailed(() => console.log('the last faulty messages:', inspect(fuzzer.recent, { depth: 6, breakLength: 140, compact: 6 })));
    const written = new Map<string, unknown>();
    const write = async (member: string): Promise<void> => {
      const [key, value] = [`key of a member ${written.size}`, 11 + written.size];
      const attempt = (): Promise<unknown> => service.write(cluster.node(member), key, value);
      // A damaged request can end another caller's session, which makes the outcome of one call unknown.
      const retry = (error: unknown): Promise<unknown> => (error instanceof UnknownOutcomeError ? attempt() : Promise.reject(error));
      written.set(key, await cluster.settle(attempt().catch(retry)));
    };
    const expectEveryWrite = async (): Promise<void> => {
      for (const member of MEMBERS) {
        await write(member);
        for (const [key, value] of written) expect(await cluster.settle(service.read(cluster.node(member), key))).toEqual(value);
      }
    };

    await write('a');
    const web = cluster.create('web', { parts: [...service.parts, fuzzer.nodePart] });
    await fuzzer.record(async () => {
      web.failure$.subscribe((failure) => cluster.failures.push(failure));
      web.start$().subscribe();
      for (let i = 0; i < 3; i++) await cluster.run(200).settle(service.write(web, 'web', 5 + i));
      await cluster.settle(service.read(web, 'web'));
      await cluster.settle(service.exercise?.(web) ?? Promise.resolve());
    });
    const routes = fuzzer.routes.filter(({ isForgery }) => !isForgery);
    for (let round = 0; round < ROUNDS; round++) {
      await fuzzer.tamper(async () => {
        for (let i = 0; i < CALLS_PER_ROUND; i++) {
          // The client's own calls may end in any way.
          (i % 3 === 0 ? service.read(web, 'web') : service.write(web, 'web', i)).catch(() => {});
          if (i % 4 === 0) service.exercise?.(web).catch(() => {});
          await cluster.settle(cluster.sleep(60));
        }
      });
      for (const route of random.shuffle(routes)) {
        fuzzer.sendGenerated(route);
        cluster.run(1);
      }
      for (let i = 0; i < REPLAYS_PER_ROUND; i++) {
        fuzzer.sendDamaged();
        fuzzer.sendMutated();
        cluster.run(2);
      }
      await write(random.pick(MEMBERS));
    }

    expect(cluster.node('a').status().counters['frames.refused.malformed']).toBeGreaterThan(0);
    cluster.run(3000);
    await expectEveryWrite();
    cluster.crash('web', ...MEMBERS).startAll();
    await expectEveryWrite();
  });
});

test.each(Object.entries(PROTOCOLS))('%s accepts a request only from a role that can take the response', async (_, createService) => {
  const start = async () => {
    const fuzzer = new MessageFuzzer(MEMBERS, new SeededRandom(FIRST_SEED));
    const service = createService((group) => fuzzer.groupPart(group));
    const cluster = new VirtualCluster({ parts: service.parts, mayFail: true }).startAll();
    const web = cluster.start('web', { parts: [...service.parts, fuzzer.nodePart] });
    await fuzzer.record(() => cluster.settle(service.write(web, 'web', 5)));
    return { fuzzer, cluster };
  };
  let { fuzzer, cluster } = await start();
  const forgeries = fuzzer.routes.filter(({ isForgery }) => isForgery);
  expect(forgeries).not.toEqual([]);
  for (const route of forgeries) {
    fuzzer.sendGenerated(route, 'small');
    if (cluster.run(2).failures.length === 0) continue;
    // A forged message may contradict the log, and the assertion that detects this must stop the node.
    expect
      .soft(cluster.failures.map(({ message }) => message).join(), `${route.kind} from ${route.from}`)
      .not.toMatch(/does not accept|has no method/);
    ({ fuzzer, cluster } = await start());
  }
});
