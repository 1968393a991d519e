import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, mkdir, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { authority } from '../support/certificates.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { bundleOf } from '../support/program.js';
import { freeEndpoints } from '../transport-zmq/support.js';
import { blocksOf, textOf, withPackagesOfClone } from './blocks.js';

const exec = promisify(execFile);
const CURVE = 'packages/transport-zmq/CURVE.md';
const PAGES = ['docs/security.md', CURVE, 'packages/transport-nats/CREDENTIALS.md'];
const blocks = PAGES.flatMap(blocksOf);
const [
  makeCertificates,
  store,
  deployment,
  tcpNode,
  httpServer,
  makeKeys,
  curveDeployment,
  node,
  client,
  makeNkey,
  natsConfiguration,
  natsNode,
] = blocks.map(({ code }) => withPackagesOfClone(code)) as [
  string,
  string,
  string,
  string,
  string,
  string,
  string,
  string,
  string,
  string,
  string,
  string,
];
const NAMES = ['a', 'b', 'c', 'shop-1'];

/** Creates the parent directory of the machines of nodes and clients. */
const createRoot = async (): Promise<string> => {
  const root = await mkdtemp(join(tmpdir(), 'synod-security-'));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  await symlink(fileURLToPath(new URL('../node_modules', import.meta.url)), join(root, 'node_modules'));
  return root;
};

/** Creates the directory of a node or client, and generates its key with the page's command. */
const machine = async (root: string, name: string, makeKey: string) => {
  const cwd = join(root, name);
  await mkdir(cwd);
  await writeFile(join(cwd, 'package.json'), '{ "type": "module" }');
  const { stdout } = await exec('sh', ['-c', makeKey], { cwd });
  return { cwd, publicKey: stdout.trim() };
};

/**
 * Other warnings depend on the speed of the machine. The client needs only a majority, so it can exit, and the test can kill the nodes,
 * while a slower node is still connecting.
 */
const REFUSAL =
  /^(?!.*(has been unavailable for|does not answer this node|closed the connection during|ECONNRE)).*(refus|reject|not authorized|violation|certificate|Error).*$/gim;

/** Runs a node until the test ends. It must not refuse a peer, or be refused. */
const running = (cwd: string, program: string, self: string): void => {
  const run = exec(process.execPath, [program, self], { cwd });
  const ended = run.then(
    () => 'exited',
    ({ signal, stderr }: { signal: unknown; stderr: string }) => ({ signal, refusals: stderr.match(REFUSAL) ?? [] }),
  );
  onTestFinished(async () => {
    run.child.kill('SIGKILL');
    expect(await ended).toEqual({ signal: 'SIGKILL', refusals: [] });
  });
};

test('the pages have exactly the code blocks that these tests run', () => {
  expect(blocks.map(({ language }) => language)).toEqual(['sh', 'json', 'js', 'js', 'js', 'sh', 'js', 'js', 'js', 'sh', 'conf', 'js']);
});

test('the documented CURVE keys and programs form a cluster that serves a client', async () => {
  const root = await createRoot();
  const machines = await Promise.all(NAMES.map((name) => machine(root, name, makeKeys)));
  for (const { cwd } of machines) expect((await stat(join(cwd, 'secret.key'))).mode & 0o777).toBe(0o600);

  // Only addresses, keys and the deadline differ from the page. The client starts at the same time as the nodes.
  const clientWithDeadline = client.replace('add(2)', 'add(2, { deadline: 60_000 })');
  const [addresses, keys] = [await freeEndpoints(6), machines.map(({ publicKey }) => publicKey)];
  for (const { cwd } of machines) {
    const [local, listed] = [[...addresses], [...keys]];
    for (const code of [curveDeployment, node, clientWithDeadline]) {
      const [, name] = /^\/\/ (\w+\.js)\n/.exec(code)!;
      const here = code.replace(/tcp:\/\/10\.0\.0\.\d:\d+/g, () => local.shift()!).replace(/'[^' ]{40}'/g, () => `'${listed.shift()}'`);
      await writeFile(join(cwd, name!), here);
    }
    expect([local, listed]).toEqual([[], []]);
  }

  for (const [i, { cwd }] of machines.slice(0, 3).entries()) running(cwd, 'node.js', NAMES[i]!);
  const { stdout } = await exec(process.execPath, ['client.js'], { cwd: machines[3]!.cwd, timeout: 120_000 });
  expect(stdout).toBe('total: 2\n');
});

test('the documented NATS configuration admits only a listed client, and only under its own name', async () => {
  const root = await createRoot();
  const machines = await Promise.all(NAMES.map((name) => machine(root, name, makeNkey)));
  const trusted = await authority();
  const { certificate, key } = await trusted.issue('server', 'server');
  await writeFile(join(root, 'server.pem'), certificate);
  await writeFile(join(root, 'server.key'), key);
  const keys = machines.map(({ publicKey }) => publicKey);
  const configuration = natsConfiguration
    .replace(/"(server\.\w+)"/g, `"${root}/$1"`)
    .replace(/"U[A-Z0-9]{55,}"/g, () => `"${keys.shift()}"`);
  expect(keys).toEqual([]);
  const { port } = await runningNatsServer(configuration);

  // Only the address of the server differs from the page.
  const program = natsNode.replace(/\['tls:.*\]/, `['tls://127.0.0.1:${port}']`);
  expect(program).toContain(`${port}`);
  const asClient = program
    .replace(/.*fileStorage.*\n/g, '')
    .replace('await startNode(', 'const client = await startNode(')
    .concat("console.log('total:', await client.of(counters).add(2, { deadline: 60_000 }));\nawait client.stop();\n");
  for (const { cwd } of machines) {
    await writeFile(join(cwd, 'deployment.js'), deployment);
    await writeFile(join(cwd, 'ca.pem'), trusted.certificate);
    await writeFile(join(cwd, 'nats-node.js'), program);
    await writeFile(join(cwd, 'client.js'), asClient);
  }
  for (const [i, { cwd }] of machines.slice(0, 3).entries()) running(cwd, 'nats-node.js', NAMES[i]!);
  const { cwd } = machines[3]!;
  expect((await exec(process.execPath, ['client.js', 'shop-1'], { cwd, timeout: 120_000 })).stdout).toBe('total: 2\n');
  // Under another client's name, it would receive that client's replies.
  await expect(exec(process.execPath, ['client.js', 'shop-2'], { cwd, timeout: 120_000 })).rejects.toThrow(
    /NOT_AUTHORIZED|synod\.shop\.shop-2/,
  );
  const unlisted = await machine(root, 'unlisted', makeNkey);
  await writeFile(join(cwd, 'nkey.seed'), await readFile(join(unlisted.cwd, 'nkey.seed')), { flag: 'w' });
  await expect(exec(process.execPath, ['client.js', 'shop-1'], { cwd, timeout: 120_000 })).rejects.toThrow('rejected this user');
});

test('the documented TLS certificates and TCP program form a cluster that serves a client with a certificate', async () => {
  const root = await createRoot();
  await exec('sh', ['-ec', makeCertificates], { cwd: root });
  const addresses = await freeEndpoints(3);
  const here = deployment.replace(/tcp:\/\/10\.0\.0\.\d:71\d+/g, () => addresses.shift()!);
  expect(addresses).toEqual([]);
  const asClient = tcpNode
    .replace(/.*fileStorage.*\n/g, '')
    .replace('listen: peers[self], ', '')
    .replace('await startNode(', 'const client = await startNode(')
    .concat("console.log('total:', await client.of(counters).add(2, { deadline: 60_000 }));\nawait client.stop();\n");
  const prepare = async (name: string): Promise<string> => {
    const cwd = join(root, `machine of ${name}`);
    await mkdir(cwd);
    for (const file of ['ca.pem', `${name}.key`, `${name}.pem`]) await copyFile(join(root, file), join(cwd, file));
    await writeFile(join(cwd, 'package.json'), '{ "type": "module" }');
    await writeFile(join(cwd, 'deployment.js'), here);
    await writeFile(join(cwd, 'tcp-node.js'), tcpNode);
    await writeFile(join(cwd, 'client.js'), asClient);
    return cwd;
  };
  const machines = await Promise.all(NAMES.map(prepare));
  for (const [i, cwd] of machines.slice(0, 3).entries()) running(cwd, 'tcp-node.js', NAMES[i]!);
  const { stdout } = await exec(process.execPath, ['client.js', 'shop-1'], { cwd: machines[3]!, timeout: 120_000 });
  expect(stdout).toBe('total: 2\n');
});

test('the documented server offers only its route, and its node admits no client without a certificate', async () => {
  const cwd = await createRoot();
  await exec('sh', ['-ec', makeCertificates.replace('a b c shop-1', 'a')], { cwd });
  const [peer, operator, http] = (await freeEndpoints(3)).map((endpoint) => new URL(endpoint).port);
  const files = {
    'package.json': '{ "type": "module" }',
    'deployment.js': deployment,
    'server.js': httpServer.replace('listen(8080)', `listen(${http}, '127.0.0.1', () => console.log('listening'))`),
    'client.js': withPackagesOfClone(`import { connect } from 'synod/run';
      import { counters } from './deployment.js';
      const node = await connect([counters]);
      await node.of(counters).add(100, { deadline: 2000 }).finally(() => node.stop());`),
  };
  for (const [name, code] of Object.entries(files)) await writeFile(join(cwd, name), code);
  const env = { ...process.env, SYNOD_CLUSTER: 'shop', SYNOD_PEERS: `a=127.0.0.1:${peer}` };
  const tls = { SYNOD_TLS_KEY: '{node}.key', SYNOD_TLS_CERT: '{node}.pem', SYNOD_TLS_CA: 'ca.pem' };
  const own = { SYNOD_NODE: 'a', SYNOD_DATA: 'data', SYNOD_OPERATOR: `127.0.0.1:${operator}` };
  const server = exec(process.execPath, ['server.js'], { cwd, env: { ...env, ...tls, ...own } });
  onTestFinished(async () => {
    server.child.kill('SIGKILL');
    await server.catch(() => {});
  });
  let output = '';
  for (const stream of [server.child.stdout, server.child.stderr]) stream?.on('data', (text) => (output += text));
  await Promise.race([server, vi.waitFor(() => expect(output).toContain('"synod init"'), { timeout: 60_000 })]);
  await exec(process.execPath, [bundleOf('synod'), 'init', '--at', own.SYNOD_OPERATOR], { cwd, env: { ...env, ...own } });
  await Promise.race([server, vi.waitFor(() => expect(output).toMatch(/^listening/m), { timeout: 60_000 })]);

  const post = (path: string) => fetch(`http://127.0.0.1:${http}${path}`, { method: 'POST' });
  await vi.waitFor(async () => expect((await post('/visits')).status).toBe(200), { timeout: 60_000 });
  const visits = Number(await (await post('/visits')).text());
  expect((await post('/changeMembers')).status).toBe(404);
  await expect(exec(process.execPath, ['client.js'], { cwd, env, timeout: 120_000 })).rejects.toMatchObject({ code: 1 });
  expect(output).toMatch(/refus.*TLS/i);
  expect(await (await post('/visits')).text()).toBe(String(visits + 1));
});

test('the documented store configuration encrypts peer traffic', async () => {
  const cluster = await ProcessCluster.open();
  await exec('sh', ['-ec', makeCertificates], { cwd: cluster.directory });
  const nodes = ['a', 'b', 'c'].map((id, i) => ({
    id,
    address: `tcp://127.0.0.1:${cluster.ports[i + 3]}`,
    redis: `127.0.0.1:${cluster.ports[i]}`,
  }));
  await writeFile(cluster.configFile, JSON.stringify({ cluster: 'shop', data: 'data', nodes, ...JSON.parse(`{${store}}`) }));
  await cluster.program('start.js', '--config', cluster.configFile).prints('leads; data');
  expect(await cluster.cli(cluster.ports[1]!, 'SET', 'greeting', 'hello')).toBe('OK');
  const plain = connect({ port: cluster.ports[3]!, host: '127.0.0.1' });
  const received: Buffer[] = [];
  plain.on('data', (bytes: Buffer) => received.push(bytes)).end('synod-tcp');
  await once(plain, 'close');
  // The node sends at most a TLS alert.
  expect(Buffer.concat(received).toString('latin1')).not.toContain('synod');
});

test('every log line that the page explains occurs in the sources', () => {
  const sources = ['zap-key-authenticator', 'zmq-transport', 'connection', 'handshake-errors']
    .map((name) => textOf(`packages/transport-zmq/src/${name}.ts`))
    .join('');
  const lines = [...textOf(CURVE).matchAll(/^\| `refused (?:at|by) [^`:]*: ([^`]*)` \|/gm)].map(([, line]) => line!);
  expect(lines.length).toBeGreaterThan(8);
  const missing = lines.flatMap((line) => line.split(/…|node b/)).filter((part) => !sources.includes(part.trim()));
  expect(missing).toEqual([]);
});
