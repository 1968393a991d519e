import { colocated, memoryStorage, replicated, startNode } from '@synod/core';
import { zmqTransport } from '@synod/transport-zmq';
import { expect, onTestFinished, test } from 'vitest';

test('on Bun, the transport is refused before it opens a socket', async () => {
  process.versions.bun = '1.5.0';
  onTestFinished(() => void Reflect.deleteProperty(process.versions, 'bun'));
  const bind = 'tcp://127.0.0.1:0';
  const counter = replicated({ initial: { n: 0 }, commands: { add: (value) => ++value.n } });
  const started = startNode({ self: 'a', cluster: colocated(['a']) }, zmqTransport({ bind, peers: { a: bind } }), memoryStorage(), counter);
  await expect(started).rejects.toMatchObject({ code: 'NO_ADDON', message: expect.stringContaining('Bun 1.5.0') });
});
