import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { checkTcpAddresses, deploymentIn } from '../../packages/run/src/node-settings.js';
import { OperatorPort } from '../../packages/run/src/operator-port.js';
import { restoreIfRequested } from '../../packages/run/src/restore.js';
import { NODE_VARIABLES, peerTlsIn } from '../../packages/run/src/settings/variables.js';
import { removeTree } from '../support/remove-tree.js';

const CLUSTER = { SYNOD_CLUSTER: 'shop', SYNOD_NODE: 'b', SYNOD_PEERS: 'a=shop-a:7101,b=shop-b:7101', SYNOD_DATA: '/data' };
const POD = { KUBERNETES_SERVICE_HOST: 'kubernetes' };

test('without variables, the node is alone and on loopback', () => {
  expect(deploymentIn({})).toMatchObject({
    settings: { self: 'a', cluster: 'synod', listen: 'tcp://127.0.0.1:0', directory: `${process.cwd()}/.synod/a` },
    operator: { host: '127.0.0.1', port: 7300 },
    isOperatorMovable: true,
  });
});

test('in a pod, the operator port is fixed and reachable for probes', () => {
  expect(deploymentIn({ ...CLUSTER, ...POD, SYNOD_PORT: 'tcp://synod:80' })).toMatchObject({
    settings: { listen: 'tcp://*:7101', peers: { a: 'tcp://shop-a:7101', b: 'tcp://shop-b:7101' }, directory: '/data/b' },
    operator: { host: '0.0.0.0', port: 7300 },
    isOperatorMovable: false,
  });
});

test.each<[variables: Record<string, string>, problem: string]>([
  [{ ...POD, SYNOD_CLUSTER: '' }, 'SYNOD_CLUSTER: not set, but required in a Kubernetes pod. Example: SYNOD_CLUSTER=shop'],
  [{ SYNOD_PEERS: '' }, 'SYNOD_PEERS: not set, but required because the environment has SYNOD_NODE'],
  [{ SYNOD_NODE: '../b' }, 'SYNOD_NODE: found "../b"; expected names of'],
  [{ SYNOD_NODE: 'c' }, 'SYNOD_ADDRESS: not set, and SYNOD_PEERS does not list node c'],
  [{ SYNOD_NODE: 'c', SYNOD_ADDRESS: 'shop-c' }, 'SYNOD_ADDRESS: found "shop-c"; expected HOST:PORT, such as SYNOD_ADDRESS=shop-d:7101'],
  [{ SYNOD_PEERS: 'b=x:1,b=y:1' }, 'SYNOD_PEERS: found "b,b"; expected each node only once'],
  [{ SYNOD_PEERS: 'b=x:71010' }, 'SYNOD_PEERS: found "x:71010"; expected HOST:PORT'],
  [{ SYNOD_PEERS: 'a,b=x:1' }, 'SYNOD_PEERS: found "a"; expected ID=HOST:PORT'],
  [{ SYNOD_LISTEN: '7101' }, 'SYNOD_LISTEN: found "7101"; expected HOST:PORT'],
  [{ SYNOD_SEEDS: 'shop-d' }, 'SYNOD_SEEDS: found "shop-d"; expected HOST:PORT'],
  [{ SYNOD_OPERATOR: '7300' }, 'SYNOD_OPERATOR: found "7300"; expected HOST:PORT, such as SYNOD_OPERATOR=127.0.0.1:7300'],
  [{ SYNOD_ROLES: 'b=learner,proposer' }, 'SYNOD_ROLES: found "proposer"; expected ID=ROLE+ROLE'],
  [{ SYNOD_ROLES: 'b=witness' }, 'SYNOD_ROLES: found "witness"; expected one of the roles'],
  [{ SYNOD_ROLES: 'c=acceptor' }, 'SYNOD_ROLES: found "c"; expected a node of SYNOD_PEERS (a, b)'],
  [{ SYNOD_ROLES: 'b=acceptor,b=learner' }, 'expected each node only once'],
  [{ SYNOD_ROLES: 'a=acceptor,b=learner' }, 'expected a node that keeps the role leader'],
  [{ SYNOD_ROLE: 'b=acceptor' }, 'SYNOD_ROLE is not a known variable, and SYNOD_ROLES is not set'],
  [{ SYNOD_TOKN: 'x' }, 'SYNOD_TOKN is not a known variable, and SYNOD_TOKEN is not set'],
])('%j is refused with the name of the variable', (variables, problem) => {
  expect(() => checkTcpAddresses(deploymentIn({ ...CLUSTER, ...variables }).placement)).toThrow(problem);
});

test('the spelling check covers every variable of the manual', () => {
  const manual = readFileSync(new URL('../../packages/run/README.md', import.meta.url), 'utf8');
  expect(NODE_VARIABLES).toEqual(expect.arrayContaining([...new Set(manual.match(/SYNOD_(?!TLS\b)[A-Z_]+/g))]));
});

test.each(['SYNOD_PEERS', 'SYNOD_ROLES', 'SYNOD_SEEDS', 'SYNOD_CLUSTER'])('a long value of %s is shortened', (name) => {
  for (const value of ['x'.repeat(120_000), `${'x'.repeat(120_000)}=b:1`, '? '.repeat(60_000)]) {
    const read = () => deploymentIn({ ...CLUSTER, SYNOD_ADDRESS: 'shop-b:7101', [name]: value });
    expect(read).toThrow(new RegExp(`^${name}: found .{300,600}$`));
  }
});

test('a joining node without SYNOD_PEERS is asked for the founding nodes, not for a longer list', () => {
  expect(() => deploymentIn({ SYNOD_NODE: 'b', SYNOD_ADDRESS: '127.0.0.1:7112' })).toThrow('the list of nodes that founded its cluster');
});

test('a security setting that would have no effect is refused', () => {
  const operator = { host: '127.0.0.1', port: 0 };
  expect(() => new OperatorPort({ operator }, { SYNOD_TOKEN_ALTERNATE: 'new-token' })).toThrow('found without SYNOD_TOKEN');
  expect(() => peerTlsIn({ SYNOD_TLS_WILDCARD: 'true' }, '/')).toThrow('SYNOD_TLS_WILDCARD: found without a certificate');
  expect(() => peerTlsIn({ SYNOD_TLS_WILDCARD: 'yes' }, '/')).toThrow('expected true or false');
});

test.each([
  ['b', "only the cluster's first initial node, a, restores a backup"],
  ['a', 'SYNOD_RESTORE: found "/nowhere", which does not exist'],
])('node %s restores nothing from a missing path', async (self, problem) => {
  const restore = vi.fn();
  const node = { self, cluster: 'shop', directory: '/nowhere/data', initialNodes: ['a', 'b'] };
  await expect(restoreIfRequested('/nowhere', node, restore, CLUSTER)).rejects.toThrow(problem);
  expect(restore).not.toHaveBeenCalled();
});

test('a restore counts as done only for the same backup, and only until the node starts or its directory is emptied', async () => {
  const root = mkdtempSync(join(tmpdir(), 'synod-restore-'));
  onTestFinished(() => removeTree(root));
  const node = { self: 'a', cluster: 'shop-2', directory: join(root, 'a'), initialNodes: ['a'] };
  const restore = vi.fn(async () => void mkdirSync(join(node.directory, 'log'), { recursive: true }));
  const attemptsAfter = (value?: string) => restoreIfRequested(value, node, restore).then(() => restore.mock.calls.length);
  writeFileSync(join(root, 'old.backup'), 'old');
  expect([await attemptsAfter(root), await attemptsAfter(root)]).toEqual([1, 1]);
  rmSync(join(root, 'old.backup'));
  writeFileSync(join(root, 'new.backup'), 'new');
  expect([await attemptsAfter(root), await attemptsAfter(), await attemptsAfter(root)]).toEqual([2, 2, 3]);
  rmSync(join(node.directory, 'log'), { recursive: true });
  expect(await attemptsAfter(root)).toBe(4);
});

test('SYNOD_SEEDS lists addresses, or names on a broker', () => {
  const seedsOf = (SYNOD_SEEDS: string) => deploymentIn({ ...CLUSTER, SYNOD_SEEDS }).contacts.seeds;
  expect(seedsOf('shop-d:7101, [::1]:7101,')).toEqual(['tcp://shop-d:7101', 'tcp://[::1]:7101']);
  expect(deploymentIn({ ...CLUSTER, SYNOD_PEERS: 'a,b', SYNOD_SEEDS: 'd, e' }).contacts.seeds).toEqual(['d', 'e']);
  expect(seedsOf(' ')).toEqual([]);
  expect(seedsOf('d=shop-d:7101')).toEqual(['tcp://shop-d:7101']);
});

test('unknown variables with more than one typo are not refused', () => {
  expect(() => deploymentIn({ ...CLUSTER, SYNOD_FOUND_WHIT: 'none', SYNOD_AT: 'a:1', SYNOD_TLS_KEY_FILE: 'key.pem' })).not.toThrow();
});
