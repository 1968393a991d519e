import { connect } from 'nats';
import { expect, onTestFinished, test } from 'vitest';
import { bytes, directory, probe, received, runningNatsServer, started } from './support.js';

test('the acknowledgements of a JetStream stream are not mistaken for nodes, and do not hide a duplicate', async () => {
  const { url: servers } = await runningNatsServer(`jetstream { store_dir: "${await directory()}" }`);
  const connection = await connect({ servers });
  onTestFinished(() => connection.close());
  await (await connection.jetstreamManager()).streams.add({ name: 'audit', subjects: ['synod.>'] });
  const [a, b] = await Promise.all([started('a', { servers }), started('b', { connection })]);
  a.transport.send('b', bytes('hello'));
  await received(b, 'hello');
  await expect(a.transport.identify('b')).resolves.toBe('b');
  await expect(probe('a', { servers }).transport.start()).rejects.toMatchObject({ code: 'DUPLICATE_NODE' });
  await expect(a.transport.identify('c')).rejects.toMatchObject({ code: 'NOBODY_ANSWERS' });
});
