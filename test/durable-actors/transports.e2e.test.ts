import { colocated, memoryStorage, type Part, startNode } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import { filter, firstValueFrom } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { LONG_DEADLINE } from '../support/single-node.js';

class Box extends DurableActor {
  state = { text: '' };

  put(text: string) {
    return (this.state.text = text);
  }
  append(text: string) {
    return (this.state.text += text);
  }
  copyTo(keys: string[]) {
    for (const key of keys) this.send(Box, key).put(this.state.text);
  }
}

const boxes = durableActors({ actors: { Box } });
const cluster = colocated(['a', 'b']);

/** Each returns the transport of a member, or of a client if `self` is undefined. */
const TRANSPORTS: Readonly<Record<string, () => Promise<(self?: 'a' | 'b') => Part>>> = {
  async TCP() {
    const [a, b] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [string, string];
    const peers = { a, b };
    return (self) => tcpTransport({ peers, ...(self && { listen: peers[self] }) });
  },
  async ZeroMQ() {
    const [a, b, forA, forB] = (await freePorts(4)).map((port) => `tcp://127.0.0.1:${port}`) as [string, string, string, string];
    const [peers, servers] = [
      { a, b },
      { a: forA, b: forB },
    ];
    return (self) => zmqTransport(self ? { bind: peers[self], peers, clientBind: servers[self] } : { servers });
  },
  async NATS() {
    const { url } = await runningNatsServer();
    return () => natsTransport({ servers: url });
  },
};

test.each(Object.entries(TRANSPORTS))('a client watches actors, and calls them with large values or a key, over %s', async (_, create) => {
  const transportOf = await create();
  const start = async (self: string, ...parts: Part[]) => {
    const node = await startNode({ self, cluster }, boxes, ...parts);
    onTestFinished(() => node.stop());
    return node.of(boxes).Box;
  };
  const members = (['a', 'b'] as const).map((self) => start(self, transportOf(self), memoryStorage()));
  const [client] = await Promise.all([start('web', transportOf()), ...members]);

  const text = 'é'.repeat(60_000);
  const keys = ['w', 'x', 'y', 'z'];
  expect(await client('source', LONG_DEADLINE).put(text)).toBe(text);
  await client('source', LONG_DEADLINE).copyTo(keys);
  const copies = await Promise.all(keys.map((key) => firstValueFrom(client.state$(key).pipe(filter((state) => state !== undefined)))));
  expect(copies).toEqual(keys.map(() => ({ text })));

  const keyed = client('keyed', { ...LONG_DEADLINE, idempotencyKey: 'once' });
  expect([await keyed.append('a'), await keyed.append('a')]).toEqual(['a', 'a']);
});
