import { createServer } from 'node:net';
import { colocated, silentLogger } from '@synod/core';
import { DropCounter } from '@synod/core/transport';
import { expect, onTestFinished, test } from 'vitest';
import { ManagedUplink } from '../../packages/transport-nats/src/managed-uplink.js';
import { checkOptions } from '../../packages/transport-nats/src/options.js';
import { probe } from '../../packages/transport-nats/src/server-probe.js';
import { Subjects } from '../../packages/transport-nats/src/subjects.js';
import { runningNatsServer } from './support.js';

test('a stop that comes when a lost connection has just been replaced closes the new one', async () => {
  const { limits, access } = checkOptions({ servers: (await runningNatsServer()).url });
  const stopping = new AbortController();
  const context = {
    ...{ self: 'a', life: 'one', limits, logger: silentLogger, signal: stopping.signal },
    subjects: new Subjects({ self: 'a', cluster: 'test', topology: colocated(['a']) }),
    tally: new DropCounter(() => {}),
    deliver: () => {},
    reportStatus: () => {},
  };
  let stopped = (): void => {};
  const isStopped = new Promise<void>((resolve) => {
    stopped = resolve;
  });
  const uplink = new ManagedUplink(context, access!, 'test', async (_, time) => {
    if (time === 'first') return;
    stopping.abort();
    void uplink.stop().then(stopped);
  });
  await uplink.start();
  await uplink.link?.connection.close();
  await isStopped;
  expect(uplink.link).toBeUndefined();
});

test('a probe of a silent server fails at once if the transport has already stopped', async () => {
  const silent = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await new Promise((done) => silent.once('listening', done));
  const { port } = silent.address() as { port: number };
  await expect(probe(`127.0.0.1:${port}`, 'server', 600_000, AbortSignal.abort())).rejects.toThrow('stopped');
});
