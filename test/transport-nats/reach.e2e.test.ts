import { connect } from 'nats';
import { expect, onTestFinished, test } from 'vitest';
import { bytes, heard, insist, runningNatsServer, started } from './support.js';

const why = (error: { code: string; message: string }): string => `${error.code}: ${error.message}`;

test('a new node needs a user of its own, and no other node’s permissions change', async () => {
  const user = (node: string): string =>
    `{ user: ${node}, password: x, permissions: { publish: "synod.test.>", subscribe: ["synod.test.${node}", "synod.test.${node}.>"] } }`;
  const { url: servers } = await runningNatsServer(`authorization { users: [ ${['a', 'd'].map(user).join(', ')} ] }`);
  const [a, d] = await Promise.all([started('a', { servers, user: 'a', pass: 'x' }), started('d', { servers, user: 'd', pass: 'x' })]);
  expect(await d.transport.whoIs('a')).toBe('a');
  await insist(() => d.transport.send('a', bytes('from d')), heard(a, 'from d'));
  await insist(() => a.transport.send('d', bytes('to d')), heard(d, 'to d'));
});

test('whoIs reports why a node does not answer', async () => {
  const server = await runningNatsServer();
  const d = await started('d', { servers: server.url });
  const stranger = await connect({ servers: server.url });
  onTestFinished(() => stranger.close());
  stranger.subscribe('synod.test.old.here');
  await stranger.flush();
  const [absent, silent, address] = await Promise.all(['a', 'old', server.url].map((at) => d.transport.whoIs(at).catch(why)));
  expect(absent).toBe('NOBODY_ANSWERS: cannot identify the node at a: no node a of this cluster is connected to the NATS servers');
  expect(silent).toMatch(/^NOBODY_ANSWERS: .*the node is connected to NATS but does not answer/);
  expect(address).toMatch(/^BAD_ADDRESS: "nats:.*expected the name of a node; NATS servers belong in the option servers/);
  expect(() => d.transport.reach('a', 'b')).toThrow(/"b" is not a node address; expected "a": over NATS a node is reached by its name/);
  const asked = d.transport.whoIs('old').catch(why);
  await d.transport.stop();
  expect(await asked).toMatch(/^NOBODY_ANSWERS: /);
  expect(await d.transport.whoIs('a').catch(why)).toMatch(/^NOT_RUNNING/);
});

test('a node answers identity probes only on the reply subjects of its cluster', async () => {
  const { url: servers } = await runningNatsServer();
  await started('a', { servers });
  const stranger = await connect({ servers });
  onTestFinished(() => stranger.close());
  const question = '0'.repeat(32);
  const answered: string[] = [];
  for (const place of ['other', 'synod.other.d.here', 'synod.test.d.x.here', 'synod.test.d.here']) {
    const reply = `${place}.${question}`;
    stranger.subscribe(reply, { callback: () => void answered.push(place) });
    stranger.publish('synod.test.a.here', bytes(question), { reply });
  }
  await stranger.flush();
  const d = await started('d', { servers });
  expect(await d.transport.whoIs('a')).toBe('a');
  await stranger.flush();
  expect(answered).toEqual(['synod.test.d.here']);
});
