import { connect as connectNats, nkeys, wsconnect } from '@nats-io/transport-node';
import { connect } from '@synod/run';
import { type NatsOptions, natsTransport } from '@synod/transport-nats';
import { expect, onTestFinished, test, vi } from 'vitest';
import { authority } from '../support/certificates.js';
import { counters } from '../support/counters.js';
import { tlsConfiguration } from './server-configuration.js';
import { freePorts, probe, runningNatsServer } from './support.js';

const ONLY_SYSTEM_ACCOUNT = 'accounts { $SYS { users: [{ user: monitor, password: hidden }] } }';
const TOKEN_REQUIRED = 'authorization { token: hidden }';
const OPEN = { code: 'NO_CREDENTIALS' };

const start = (options: NatsOptions) => probe('a', options).transport.start();

/** This address reaches the local server, but is no loopback address. */
const remoteServer = async (configuration: string): Promise<string> => `0.0.0.0:${(await runningNatsServer(configuration)).port}`;

const allowPlaintext = (): void => {
  vi.stubEnv('SYNOD_NATS_PLAINTEXT', 'true');
  onTestFinished(() => void vi.unstubAllEnvs());
};

test('a server that asks for a login, but has only the system account, is refused', async () => {
  const { url: servers } = await runningNatsServer(ONLY_SYSTEM_ACCOUNT);
  await expect(start({ servers, nkey: Buffer.from(nkeys.createUser().getSeed()).toString() })).rejects.toMatchObject(OPEN);
});

test('a server that verifies certificates is refused if it also admits plain text', async () => {
  const ca = await authority();
  const { certificate: cert, key } = await ca.issue('a', 'client');
  const { url: servers } = await runningNatsServer(`${await tlsConfiguration(ca, ca)}\nallow_non_tls: true`);
  await expect(start({ servers, tls: { ca: ca.certificate, cert, key } })).rejects.toMatchObject(OPEN);
});

test("a program's own part needs TLS beyond loopback, or the variable", async () => {
  const options = { servers: await remoteServer(TOKEN_REQUIRED), token: 'hidden' };
  await expect(start(options)).rejects.toMatchObject({ code: 'TLS_FAILED', message: expect.stringContaining('SYNOD_NATS_PLAINTEXT') });
  const env = { SYNOD_CLUSTER: 'test', SYNOD_PEERS: 'a', SYNOD_NATS_PLAINTEXT: 'true' };
  await (await connect([natsTransport(options), counters], { env })).stop();
});

test('a supplied connection beyond loopback needs TLS, and a server that refuses anonymous clients', async () => {
  const startOver = async (configuration: string, login: object = {}) => {
    const connection = await connectNats({ servers: await remoteServer(configuration), ...login });
    onTestFinished(() => connection.close());
    return start({ connection });
  };
  await expect(startOver(TOKEN_REQUIRED, { token: 'hidden' })).rejects.toMatchObject({ code: 'BAD_TLS' });
  allowPlaintext();
  await startOver(TOKEN_REQUIRED, { token: 'hidden' });
  for (const configuration of ['', ONLY_SYSTEM_ACCOUNT]) await expect(startOver(configuration)).rejects.toMatchObject(OPEN);
});

test('a supplied WebSocket connection beyond loopback needs TLS, and a server that refuses anonymous clients', async () => {
  const startOver = async (configuration: string, login: object = {}) => {
    const [port] = await freePorts(1);
    await runningNatsServer(`${configuration}\nwebsocket { listen: "127.0.0.1:${port}", no_tls: true }`);
    const connection = await wsconnect({ servers: `ws://0.0.0.0:${port}`, ...login });
    onTestFinished(() => connection.close());
    return start({ connection });
  };
  await expect(startOver(TOKEN_REQUIRED, { token: 'hidden' })).rejects.toMatchObject({ code: 'BAD_TLS' });
  allowPlaintext();
  await startOver(TOKEN_REQUIRED, { token: 'hidden' });
  await expect(startOver(ONLY_SYSTEM_ACCOUNT)).rejects.toMatchObject(OPEN);
});
