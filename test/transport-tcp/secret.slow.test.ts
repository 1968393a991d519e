import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectSecurely, type TLSSocket } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { authority } from '../support/certificates.js';
import { addressOf, bytes, received, reported, standalone } from './support.js';

const secret = '0123456789abcdef'.repeat(2);

const portOf = (address: string): number => Number(address.split(':')[1]);

const certificateFor = async (name: string) => {
  const { issue, certificate: ca } = await authority();
  const { key, certificate: cert } = await issue(name, 'both');
  return { key, cert, ca };
};

test('a node with a secret and a node with a certificate refuse each other, even with the opt-out', async () => {
  const [a, b] = [await standalone('a', { secret, insecure: true }), await standalone('b', { tls: await certificateFor('b') })];
  await expect(a.transport.identify(addressOf(b))).rejects.toThrow(/uses certificates, but this node has a secret/);
  await expect(b.transport.identify(addressOf(a))).rejects.toThrow(/no trust/);
  await reported(a, 'refused', ({ reason }) => reason.includes('or uses certificates'));
});

test('a TLS client without the key completes no handshake', async () => {
  const a = await standalone('a', { secret });
  const socket = connectSecurely({ host: '127.0.0.1', port: portOf(addressOf(a)), rejectUnauthorized: false });
  await expect(once(socket, 'secureConnect')).rejects.toThrow(/alert/);
});

test('frames travel encrypted, with forward secrecy', async () => {
  const [a, b] = [await standalone('a', { secret }), await standalone('b', { secret })];
  b.transport.reach('a', addressOf(a));
  b.transport.send('a', bytes('hello'));
  await received(a, 'hello');
  const [socket] = b.transport.unwrap().connections as TLSSocket[];
  expect(socket?.getProtocol()).toBe('TLSv1.3');
  expect(socket?.getEphemeralKeyInfo()).toHaveProperty('size');
});

test('a connection that sends nothing is closed without an answer, even with the opt-out', async () => {
  const a = await standalone('a', { secret, insecure: true, heartbeat: 50 });
  const socket = connect(portOf(addressOf(a)), '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  expect(await socket.toArray()).toEqual([]);
  await reported(a, 'refused', ({ reason }) => reason.includes('it sent nothing'));
});

test('a node with certificates refuses the option secret, which it would ignore', async () => {
  await expect(standalone('a', { secret, tls: await certificateFor('a') })).rejects.toThrow(/both tls and secret/);
});
