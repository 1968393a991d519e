import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer as createPlainServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import * as nats3 from '@nats-io/transport-node';
import { silentLogger } from '@synod/core';
import * as nats2 from 'nats';
import { filter, firstValueFrom } from 'rxjs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { probe as readGreeting } from '../../packages/transport-nats/src/server-probe.js';
import { authority, EXPIRED, THIS_ADDRESS, THIS_NAME } from '../support/certificates.js';
import { operator, tlsConfiguration } from './server-configuration.js';
import {
  bytes,
  dialerFor,
  directory,
  freePorts,
  type NatsServer,
  natsServer,
  probe,
  received,
  reported,
  resendUntil,
  runningNatsCluster,
  runningNatsServer,
  started,
  WAIT_TIMEOUT_MS,
} from './support.js';

/** Checks that two nodes with these options connect and exchange a frame. */
const expectAccepted = async (options: Parameters<typeof started>[1]) => {
  const a = await started('a', options);
  const b = await started('b', options);
  a.transport.send('b', bytes('let in'));
  await received(b, 'let in');
  for (const { transport } of [a, b]) await transport.stop();
};

const startWith = (options: Parameters<typeof started>[1]) => probe('a', options).transport.start();

const BAD_CREDENTIALS = { code: 'NOT_AUTHORIZED', message: expect.stringMatching(/rejected this user: .*Check the credentials/) };

test('authenticates with a user and a password', async () => {
  const { url: servers } = await runningNatsServer('authorization { user: synod, password: secret }');
  await expectAccepted({ servers, user: 'synod', pass: 'secret' });
  await expect(startWith({ servers })).rejects.toMatchObject(BAD_CREDENTIALS);
  await expect(startWith({ servers, user: 'synod', pass: 'wrong' })).rejects.toMatchObject(BAD_CREDENTIALS);
});

test('authenticates with a token', async () => {
  const { url: servers } = await runningNatsServer('authorization { token: secret }');
  await expectAccepted({ servers, token: 'secret' });
  await expect(startWith({ servers, token: 'wrong' })).rejects.toMatchObject(BAD_CREDENTIALS);
});

test('authenticates with an nkey', async () => {
  const key = nats3.nkeys.createUser();
  const seed = (of: typeof key) => new TextDecoder().decode(of.getSeed());
  const { url: servers } = await runningNatsServer(`authorization { users: [{ nkey: ${key.getPublicKey()} }] }`);
  await expectAccepted({ servers, nkey: seed(key) });
  await expect(startWith({ servers, nkey: seed(nats3.nkeys.createUser()) })).rejects.toMatchObject(BAD_CREDENTIALS);
});

test('authenticates with the credentials of an operator’s account', async () => {
  const { configuration, creds } = await operator();
  const { url: servers } = await runningNatsServer(configuration);
  await expectAccepted({ servers, creds });
  await expect(startWith({ servers, creds: (await operator()).creds })).rejects.toMatchObject(BAD_CREDENTIALS);
});

test.each([
  ['nats 2', nats2],
  ['@nats-io/transport-node 3', nats3],
])('authenticates with an authenticator of %s', async (_, { credsAuthenticator }) => {
  const { configuration, creds } = await operator();
  const { url: servers } = await runningNatsServer(configuration);
  await expectAccepted({ servers, authenticator: credsAuthenticator(bytes(creds)) });
  await expect(startWith({ servers, authenticator: credsAuthenticator(bytes('no credentials')) })).rejects.toMatchObject(BAD_CREDENTIALS);
});

test('tls.ca is enough to connect over TLS', async () => {
  const trusted = await authority();
  const { port } = await runningNatsServer(await tlsConfiguration(trusted));
  const tls = { ca: trusted.certificate };
  await expectAccepted({ servers: `tls://127.0.0.1:${port}`, tls });
  await expectAccepted({ servers: `nats://localhost:${port}`, tls });
});

test('tls: null selects plain text on a server where TLS is optional', async () => {
  const { url: servers } = await runningNatsServer(`${await tlsConfiguration(await authority())}\nallow_non_tls: true`);
  await expectAccepted({ servers, tls: null });
  await expect(startWith({ servers })).rejects.toMatchObject({
    code: 'TLS_FAILED',
    message: expect.stringContaining('null selects plain text'),
  });
});

test('tls: null fails the start on a server that requires TLS', async () => {
  const { url: servers } = await runningNatsServer(await tlsConfiguration(await authority()));
  await expect(startWith({ servers, tls: null })).rejects.toMatchObject({ code: 'TLS_FAILED' });
});

test('with tls.ca, a node fails over to a server that is advertised before the TLS handshake', async () => {
  const trusted = await authority();
  const [first, second] = (await runningNatsCluster(2, await tlsConfiguration(trusted))) as [NatsServer, NatsServer];
  // A server that learns of another after the node has connected also advertises it over TLS.
  await expect
    .poll(() => readGreeting(`127.0.0.1:${first.port}`, undefined, WAIT_TIMEOUT_MS, new AbortController().signal), {
      timeout: WAIT_TIMEOUT_MS,
    })
    .toContain(`127.0.0.1:${second.port}`);
  const a = await started('a', { servers: first.url, tls: { ca: trusted.certificate } });
  await first.kill();
  await reported(a, 'listening', ({ at }) => at === second.url);
});

test.each([
  ['address', THIS_ADDRESS, '127.0.0.1', 'localhost'],
  ['host name', THIS_NAME, 'localhost', '127.0.0.1'],
] as const)('the server certificate must match the configured %s', async (_, certified, known, other) => {
  const trusted = await authority();
  const { port } = await runningNatsServer(await tlsConfiguration(trusted, undefined, [certified]));
  const tls = { ca: trusted.certificate };
  await expectAccepted({ servers: `tls://${known}:${port}`, tls });
  await expect(startWith({ servers: `tls://${other}:${port}`, tls })).rejects.toMatchObject({ code: 'TLS_FAILED' });
});

test.each([
  ['a configured host name', 'connected', THIS_NAME],
  ['its address', 'connected', THIS_ADDRESS],
  ['another name', 'ERR_TLS_CERT_ALTNAME_INVALID', { type: 2, value: 'other.invalid' }],
] as const)('an advertised server with a certificate for %s: %s', async (_, outcome, certified) => {
  const trusted = await authority();
  const { port } = await runningNatsServer(await tlsConfiguration(trusted, undefined, [certified]));
  const [down] = await freePorts(1);
  const dialer = dialerFor({ servers: [`localhost:${down}`], tls: { ca: trusted.certificate } });
  dialer.setAdvertisedServers([`127.0.0.1:${port}`]);
  const dialing = dialer.dial(new AbortController().signal, (failures) => {
    throw failures.find(({ server }) => server === `127.0.0.1:${port}`)?.error;
  });
  expect(
    await dialing.then(
      (connection) => connection?.close().then(() => 'connected'),
      ({ code }) => code,
    ),
  ).toBe(outcome);
});

test('tls.caFile is read when connecting, and a missing file fails the start', async () => {
  const trusted = await authority();
  const { port } = await runningNatsServer(await tlsConfiguration(trusted));
  const caFile = join(await directory(), 'ca.pem');
  const options = { servers: `tls://127.0.0.1:${port}`, tls: { caFile } };
  await expect(startWith(options)).rejects.toMatchObject({ code: 'TLS_FAILED', message: expect.stringContaining(`tls.caFile: ENOENT`) });
  await writeFile(caFile, trusted.certificate);
  await expectAccepted(options);
});

test('a server certificate from an unknown authority is an immediate error', async () => {
  const { port } = await runningNatsServer(await tlsConfiguration(await authority()));
  const failure = { code: 'TLS_FAILED', message: expect.stringMatching(/127\.0\.0\.1:\d+: .*certificate.*Check the option tls/) };
  await expect(startWith({ servers: `tls://127.0.0.1:${port}` })).rejects.toMatchObject(failure);
  await expect(startWith({ servers: `tls://127.0.0.1:${port}`, tls: { ca: (await authority()).certificate } })).rejects.toMatchObject(
    failure,
  );
});

test('a full server that answers a TLS handshake in plain text does not fail the start, even if it has room right afterwards', async () => {
  const server = createPlainServer((socket) => {
    socket.on('error', () => {}).write('INFO {"proto":1,"tls_required":true}\r\n');
    socket.once('data', () => socket.end("-ERR 'maximum connections exceeded'\r\n"));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const a = probe('a', { servers: `tls://127.0.0.1:${(server.address() as AddressInfo).port}` });
  const status = await Promise.race([reported(a, 'unreachable'), a.transport.start()]);
  expect(status).toMatchObject({ reason: expect.stringContaining('connection limit') });
});

test('a server without TLS fails the start if the URL or the tls option requires TLS', async () => {
  const { port } = await runningNatsServer();
  const [plain, secure] = [`nats://127.0.0.1:${port}`, `tls://127.0.0.1:${port}`];
  for (const options of [{ servers: secure }, { servers: plain, tls: {} }, { servers: [secure, plain] }, { servers: [plain, secure] }])
    await expect(startWith(options)).rejects.toMatchObject({ code: 'TLS_FAILED' });
});

test('authenticates with a client certificate', async () => {
  const trusted = await authority();
  const { port } = await runningNatsServer(await tlsConfiguration(trusted, trusted));
  const servers = `tls://127.0.0.1:${port}`;
  const { certificate: cert, key } = await trusted.issue('node', 'client');
  await expectAccepted({ servers, tls: { ca: trusted.certificate, cert, key } });
  await expect(startWith({ servers, tls: { ca: trusted.certificate } })).rejects.toMatchObject({
    code: 'TLS_FAILED',
    message: expect.stringMatching(/^.*requires a client certificate.*Set tls\.cert.*$/),
  });
  await expect(startWith({ servers, tls: { ca: trusted.certificate, cert, key, handshakeFirst: true } })).rejects.toMatchObject({
    code: 'TLS_FAILED',
    message: expect.stringMatching(/^.*Remove tls\.handshakeFirst.*$/),
  });
});

test('a user without permission for the subjects fails the start with an error that names them', async () => {
  const { url: servers } = await runningNatsServer(`authorization { users: [
    { user: reader, password: x, permissions: { publish: ["synod.test.>"], subscribe: ["synod.test.*.here.*"] } },
    { user: writer, password: x, permissions: { publish: ["other.>"], subscribe: ["synod.test.>"] } },
    { user: enough, password: x, permissions: { publish: ["synod.test.>"], subscribe: ["synod.test.>"] } },
  ] }`);
  for (const user of ['reader', 'writer'])
    await expect(startWith({ servers, user, pass: 'x' })).rejects.toMatchObject({
      code: 'NOT_AUTHORIZED',
      message: expect.stringMatching(/synod\.test\.a.*Allow it to publish and subscribe to synod\.test\.>/),
    });
  await expectAccepted({ servers, user: 'enough', pass: 'x' });
});

test('a publish that the server denies is reported', async () => {
  const { url: servers } = await runningNatsServer(`authorization { users: [
    { user: half, password: x, permissions: { publish: ["synod.test.a.>"], subscribe: ["synod.test.>"] } },
  ] }`);
  const a = await started('a', { servers, user: 'half', pass: 'x' });
  a.transport.send('b', bytes('not allowed'));
  expect((await reported(a, 'refused')).reason).toMatch(/^by the server: .*synod\.test\.b/);
});

test('a running node keeps retrying when its credentials are rejected', async () => {
  const server = await natsServer('authorization { token: one }');
  await server.start();
  const a = await started('a', { servers: server.url, token: 'one' });
  await server.kill();
  await server.start('authorization { token: two }');
  expect((await reported(a, 'unreachable', ({ reason }) => reason.includes('Authorization'))).at).toContain(`${server.port}`);
  await server.kill();
  await server.start('authorization { token: one }');
  const b = await started('b', { servers: server.url, token: 'one' });
  await resendUntil(() => a.transport.send('b', bytes('in again')), received(b, 'in again'));
});

test('an expired server certificate fails the start', async () => {
  const trusted = await authority();
  const { port } = await runningNatsServer(await tlsConfiguration(trusted, undefined, undefined, EXPIRED));
  await expect(startWith({ servers: `tls://127.0.0.1:${port}`, tls: { ca: trusted.certificate } })).rejects.toMatchObject({
    code: 'TLS_FAILED',
    message: expect.stringContaining('expired'),
  });
});

test('authenticates with a client certificate and key from files', async () => {
  const [trusted, folder] = [await authority(), await directory()];
  const { port } = await runningNatsServer(await tlsConfiguration(trusted, trusted));
  const { certificate, key } = await trusted.issue('node', 'client');
  const [certFile, keyFile] = [join(folder, 'node.pem'), join(folder, 'node.key')];
  await Promise.all([writeFile(certFile, certificate), writeFile(keyFile, key)]);
  await expectAccepted({ servers: `tls://127.0.0.1:${port}`, tls: { ca: trusted.certificate, certFile, keyFile } });
});

test('a running node does not reconnect without TLS, or to a server with an untrusted certificate', async () => {
  const trusted = await authority();
  const server = await runningNatsServer(await tlsConfiguration(trusted));
  const a = await started('a', { servers: server.url, tls: { ca: trusted.certificate } });
  for (const [configuration, reason] of [
    ['', /tls/],
    [await tlsConfiguration(await authority('another')), /certificate/],
  ] as const) {
    await server.kill();
    const next = firstValueFrom(
      a.transport.status$.pipe(
        filter((event) => event.status === 'listening' || (event.status === 'unreachable' && reason.test(event.reason))),
      ),
    );
    await server.start(configuration);
    expect(await next).toMatchObject({ status: 'unreachable' });
  }
});

describe('behind a proxy that terminates TLS', () => {
  const ADVICE = /tls\.handshakeFirst.*"tls \{\}" and "allow_non_tls: true"/;
  const DOCUMENTED = 'tls {}\nallow_non_tls: true';

  const proxied = async (configuration: string) => {
    const trusted = await authority();
    const { port } = await runningNatsServer(configuration);
    const { certificate: cert, key } = await trusted.issue('proxy', 'server');
    const proxy = createServer({ cert, key }, (near) => pipeline(near, connect(port, '127.0.0.1'), near, () => {}));
    onTestFinished(() => void proxy.close());
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    return { servers: `tls://127.0.0.1:${(proxy.address() as AddressInfo).port}`, ca: trusted.certificate };
  };

  test('nodes connect with tls.handshakeFirst', async () => {
    const { servers, ca } = await proxied(DOCUMENTED);
    await expectAccepted({ servers, tls: { ca, handshakeFirst: true } });
  });

  test('a node without tls.handshakeFirst logs the settings that it needs', async () => {
    const { servers, ca } = await proxied(DOCUMENTED);
    const warn = vi.fn();
    const a = probe('a', { servers, tls: { ca } }, { logger: { ...silentLogger, warn } });
    await Promise.race([reported(a, 'unreachable'), a.transport.start()]);
    expect(warn).toHaveBeenCalledWith(expect.stringMatching(ADVICE));
    expect(warn).not.toHaveBeenCalledWith(expect.stringContaining('Start one'));
  });

  test('a server without TLS settings fails the start with the settings that it needs', async () => {
    const { servers, ca } = await proxied('');
    const starting = startWith({ servers, tls: { ca, handshakeFirst: true } });
    await expect(starting).rejects.toMatchObject({ code: 'TLS_FAILED', message: expect.stringMatching(ADVICE) });
    await expect(starting).rejects.not.toThrow('plain text');
  });
});
