import { inspect } from 'node:util';
import { type Actor, decorate, type Envelope } from '@synod/core';
import { DurableActor, durableActors, remoteActors } from '@synod/durable-actors';
import { firstValueFrom, map } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { packetCodec } from '../../packages/durable-actors/src/wire/packet-codec.js';
import { ignoredRejections } from '../support/ignored-rejections.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

class Account extends DurableActor {
  state = { balance: 0 };
  add(amount: number) {
    return (this.state.balance += amount);
  }
  overdraw() {
    throw new Error('overdrawn');
  }
}

/** Declares names that other code probes for. */
class Odd extends DurableActor {
  getter() {
    return 'getter';
  }
  inspect() {
    return 'inspect';
  }
  onModuleInit() {
    return 'onModuleInit';
  }
  'not an identifier'() {
    return 'not an identifier';
  }
}

type Gateway = Record<string, (...args: unknown[]) => Promise<unknown>>;

const bank = durableActors({ actors: { Account, getter: Odd } });
const remote = remoteActors<typeof bank>();
const KEY_MARK = '\0key:';

/** `methodOf` replaces the method of each request when it reaches a member. */
const start = async (methodOf = (method: string) => method) => {
  const rewrite = (envelope: Envelope): Envelope => {
    const { header, items } = packetCodec.decode((envelope.message as unknown as { bytes: Uint8Array }).bytes);
    const rewritten = items.map((item) => (item.kind === 'request' ? { ...item, method: methodOf(item.method) } : item));
    return { ...envelope, message: { ...envelope.message, bytes: packetCodec.encode({ header, items: rewritten }) } as never };
  };
  const rewriting =
    (actor: Actor): Actor =>
    (mailbox$, context) =>
      actor(mailbox$.pipe(map(rewrite)), context);
  const cluster = new VirtualCluster({ parts: [bank, decorate('durable-actors', rewriting)] }).startAll().autoAdvance();
  const actors = cluster.start('web', { parts: [remote] }).of(remote);
  await actors.Account('ada', { deadline: 60_000 }).add(100);
  const ada = actors.Account('ada', { deadline: 1000 }) as unknown as Gateway;
  return { cluster, actors, ada, state: () => cluster.node('a').of(bank).Account.state('ada') };
};

const codeOf = (calling: Promise<unknown> | undefined) => calling?.catch(({ code }) => code);

describe('a method name from a request', () => {
  const KEYED_NAMES = [KEY_MARK, `${KEY_MARK}short`, KEY_MARK + 'A'.repeat(44), `${KEY_MARK + '/'.repeat(44)}add`];

  test('cannot form an internal name or mark at the client', async () => {
    const { actors, ada, state } = await start();
    for (const name of ['', '#expireHistory', 'constructor', '__proto__', 'toString']) expect(ada[name]).toBeUndefined();
    for (const name of [...KEYED_NAMES, `${KEY_MARK + 'A'.repeat(44)}add`, 'deleteSelf', 'send']) {
      const keyed = actors.Account('ada', { idempotencyKey: name, deadline: 1000 }) as unknown as Gateway;
      const calls = [
        ada[name]?.(),
        keyed[name]?.(),
        firstValueFrom(actors.Account.call$('ada', name as 'overdraw', [], { deadline: 1000 })),
      ];
      expect(await Promise.all(calls.map(codeOf))).toEqual(Array(3).fill('NO_SUCH_METHOD'));
    }
    expect(await state()).toEqual({ balance: 100 });
  });

  test('is refused by the members if an older client passes it on', async () => {
    const { ada, state } = await start((method) => method.replace(/^raw:/, ''));
    for (const name of [...KEYED_NAMES, '#expireHistory', `${KEY_MARK + 'A'.repeat(44)}#expireHistory`])
      expect(await codeOf(ada[`raw:${name}`]?.())).toBe('NO_SUCH_METHOD');
    expect(await codeOf(ada['raw:']?.(7))).toBe('NO_SUCH_METHOD');
    expect(await state()).toEqual({ balance: 100 });
  });

  test('does not keep a client from deleting an actor, with or without a key', async () => {
    const { actors, state } = await start();
    for (const idempotencyKey of [undefined, KEY_MARK]) {
      await actors.Account('ada').add(3);
      await actors.Account.delete('ada', { idempotencyKey });
      expect(await state()).toBeUndefined();
    }
  });
});

describe('a probe', () => {
  test("by Fastify's decorate yields the client or the stub itself", async () => {
    const { actors, ada } = await start();
    for (const value of [actors, ada] as Gateway[]) {
      const app = Object.defineProperty({ value: {} }, 'value', { get: value.getter, set: value.setter } as PropertyDescriptor);
      expect(app.value === value).toBe(true);
    }
  });

  test('by the lifecycle of NestJS resolves', async () => {
    const { actors, ada } = await start();
    for (const provider of [actors, ada] as Gateway[]) await provider.onApplicationShutdown?.('SIGTERM');
    expect(await ada.onModuleInit?.()).toBeUndefined();
  });

  test.each(['up', 'down'])('causes only a warning while the cluster is %s', async (condition) => {
    const { cluster, actors, ada } = await start();
    if (condition === 'down') cluster.crash('a', 'b', 'c');
    const { unhandled, warnings } = await ignoredRejections(async () => {
      const chained = (actors as unknown as { inspect(depth: number): Gateway }).inspect(2);
      for (const probed of [ada, chained]) {
        for (const name of ['asymmetricMatch', '$$typeof', 'setter']) probed[name]?.({ id: 7 });
        probed.subscribe?.(() => {});
        expect([JSON.stringify(probed), inspect(await probed)]).toEqual(['{}', expect.any(String)]);
      }
      await cluster.sleep(1500);
    });
    expect([unhandled, warnings.length]).toEqual([[], 8]);
  });

  test('differs from a method that exists, and from an awaited call', async () => {
    const { cluster, actors, ada } = await start();
    const { unhandled, warnings } = await ignoredRejections(async () => {
      expect(await codeOf(ada.misspelled?.())).toBe('NO_SUCH_METHOD');
      void actors.Account('ada').overdraw();
      void actors.Account('ada', { idempotencyKey: '' }).add(1);
      await cluster.sleep(500);
    });
    expect([unhandled, warnings]).toMatchObject([[{ code: 'BAD_IDEMPOTENCY_KEY' }, { message: 'overdrawn' }], []]);
  });

  test('takes no name from the classes and their methods', async () => {
    const { actors } = await start();
    const names = ['getter', 'inspect', 'onModuleInit', 'not an identifier'] as const;
    expect(await Promise.all(names.map((name) => actors.getter('one')[name]()))).toEqual(names);
    const { getter } = actors.getter('one');
    expect(await getter()).toBe('getter');
  });
});

test('a call that reaches no member names the cluster, which a restore may have renamed', async () => {
  const { cluster, actors } = await start();
  for (const node of ['a', 'b', 'c']) cluster.crash(node);
  const call = () => actors.Account('ada', { deadline: 30_000 }).add(1);
  // The first call is sent before the client notices the silence.
  await expect(call()).rejects.toThrow();
  await expect(call()).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringMatching(/nothing happened \(no member answers/),
  });
});
