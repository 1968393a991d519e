import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeTree } from '../support/remove-tree.js';
import { byTier } from '../support/tier.js';
import {
  CHART,
  RELEASE_0_7,
  RELEASE_0_8,
  RELEASE_0_9,
  RELEASE_0_10,
  RELEASE_0_11,
  RELEASE_0_12,
  render,
  renderChart,
} from './support/chart.js';
import { variablesIn } from './support/deployments.js';

type Rendered = ReturnType<typeof render>;

const nodesOf = (ofKind: Rendered) => ofKind('StatefulSet')[0]!.spec;
const variablesOf = (ofKind: Rendered) => variablesIn(nodesOf(ofKind).template.spec.containers[0], 'synod-0');
const jobPodsOf = (ofKind: Rendered) => [
  ...ofKind('Job').map(({ spec }) => spec.template),
  ...ofKind('CronJob').map(({ spec }) => spec.jobTemplate.spec.template),
];

/** Returns the arguments of `synod kubernetes` by hook. */
const actionsOf = (ofKind: Rendered) =>
  Object.fromEntries(
    ofKind('Job').flatMap(({ metadata, spec }) => {
      const { args } = spec.template.spec.containers[0];
      return args ? [[metadata.annotations?.['helm.sh/hook'] ?? 'none', args.join(' ')]] : [];
    }),
  );

const RESTORE = 'restore.cluster=shop-2,restore.from=latest';

test.each(byTier([RELEASE_0_7], [RELEASE_0_7, RELEASE_0_8, RELEASE_0_9, RELEASE_0_10, RELEASE_0_11, RELEASE_0_12]))(
  'with only the values of %s, as "--reuse-values" passes them, the chart renders as with its own defaults',
  (release) => {
    const chart = mkdtempSync(join(tmpdir(), 'synod-chart-'));
    onTestFinished(() => removeTree(chart));
    cpSync(CHART, chart, { recursive: true });
    const values = execFileSync('git', ['show', `${release}:examples/deploy/helm/values.yaml`], { cwd: CHART });
    writeFileSync(join(chart, 'values.yaml'), values);
    const [reused, current] = [chart, CHART].map((path) => render('synod', path, '--set', 'backup.enabled=true,image=kv:1'));
    for (const kind of ['StatefulSet', 'Service', 'NetworkPolicy', 'Job', 'CronJob'] as const)
      expect(reused!(kind)).toEqual(current!(kind));
  },
);

test('another program gets its command, and a service and an open port for each of its ports', () => {
  const ports = 'ports[0].name=http,ports[0].port=8080,ports[0].servicePort=80,ports[1].name=grpc,ports[1].port=9000';
  const ofKind = renderChart('synod', 'command={node,server.js}', ports);
  expect(nodesOf(ofKind).template.spec.containers[0].command).toEqual(['node', 'server.js']);
  expect(ofKind('Service').map(({ metadata, spec }) => `${metadata.name}:${spec.ports[0]!.port}`)).toEqual([
    'synod:7101',
    'synod-http:80',
    'synod-grpc:9000',
  ]);
  expect(ofKind('NetworkPolicy')[0]!.spec.ingress[1]!.ports).toEqual([{ port: 'http' }, { port: 'grpc' }, { port: 'operator' }]);
  expect(render('synod', CHART, '--set-json', 'ports=[]')('Service')).toHaveLength(1);
  expect(() => renderChart('synod', 'ports[0].name=http,ports[0].port=7300')).toThrow(/ports/);
});

test('only the listed clients may reach the port of the peers, and a mistyped selector is refused', () => {
  const clientRules = (from: readonly object[]) =>
    render('synod', CHART, '--set-json', `clients.from=${JSON.stringify(from)}`)('NetworkPolicy')[0]!.spec.ingress.slice(2);
  const from = [{ podSelector: { matchLabels: { app: 'web' } }, namespaceSelector: {} }, { ipBlock: { cidr: '10.1.0.0/16' } }];
  expect(clientRules(from)).toEqual([{ from, ports: [{ port: 'peers' }] }]);
  // A rule without sources would admit every pod, and so would a selector without known fields.
  expect(clientRules([])).toEqual([]);
  expect(() => clientRules([{ podSelector: { app: 'web' } }])).toThrow(/podSelector/);
});

test('the transport values become variables, and open the client port of ZeroMQ', () => {
  const swap = ['transport.name=zmq', 'transport.from=nats'];
  const ofKind = renderChart('synod', ...swap, 'transport.natsUrl=nats://nats:4222', 'clients.from[0].ipBlock.cidr=10.1.0.0/16');
  expect(variablesOf(ofKind)).toMatchObject({ SYNOD_TRANSPORT: 'zmq', SYNOD_TRANSPORT_FROM: 'nats', SYNOD_NATS_URL: 'nats://nats:4222' });
  expect(JSON.stringify(nodesOf(ofKind))).toContain('nats-token');
  expect(ofKind('NetworkPolicy')[0]!.spec.ingress[2]!.ports).toEqual([{ port: 'peers' }, { port: 27101 }]);
  expect(() => renderChart('synod', ...swap)).toThrow(/transport.natsUrl/);
  expect(() => renderChart('synod', ...swap, 'transport.natsUrl=tls://me:hidden@nats')).toThrow(/natsUrl has a login/);
  expect(() => renderChart('synod', 'transport.name=zmq', 'tls.volume.secret.secretName=tls')).toThrow(/only the transport tcp/);
  expect(JSON.stringify(nodesOf(renderChart('synod')))).not.toMatch(/SYNOD_(TRANSPORT|NATS)/);
});

test('the update check is skipped in a rollback and by the override, and no job changes members while all pods stop', () => {
  const ofKind = renderChart('synod', 'replicas=5');
  expect(actionsOf(ofKind)).toEqual({
    none: 'init synod 5',
    'pre-upgrade': 'prepare synod 5',
    'pre-rollback': 'prepare synod 5 --force --existing',
  });
  // "helm template" renders revision 1.
  const forced = renderChart('synod', 'forceUpdate=1');
  expect(actionsOf(forced)['pre-upgrade']).toBe('prepare synod 3 --force');
  // A job is immutable, so a changed one needs another name.
  const nameOf = (rendered: Rendered) => rendered('Job').find(({ metadata }) => metadata.name.startsWith('synod-members'))!.metadata.name;
  expect(nameOf(forced)).not.toBe(nameOf(ofKind));
  expect(['replicas=0', RESTORE].map((values) => actionsOf(renderChart('synod', values)))).toEqual([
    {},
    { 'pre-upgrade': 'prepare synod 0' },
  ]);
});

test('an override that "--reuse-values" has kept from another revision does not skip the update check', () => {
  expect(actionsOf(renderChart('synod', 'forceUpdate=7'))['pre-upgrade']).toBe('prepare synod 3');
  expect(() => renderChart('synod', 'forceUpdate=true')).toThrow(/forceUpdate/);
});

test('a restore stops the pods, and writes to the directory that they use afterwards', () => {
  const ofKind = renderChart('synod', RESTORE, 'restore.ordinal=1');
  const job = ofKind('Job').find(({ metadata }) => metadata.name === 'synod-restore');
  const restored = { SYNOD_CLUSTER: 'shop-2', SYNOD_DATA: '/data/restored/shop-2' };
  expect(nodesOf(ofKind).replicas).toBe(0);
  expect(variablesIn(job!.spec.template.spec.containers[0], 'job')).toMatchObject({
    ...restored,
    SYNOD_NODE: 'synod-1',
    SYNOD_PEERS: 'synod-1=synod-1.synod.prod.svc:7101,synod-2=synod-2.synod.prod.svc:7101,synod-0=synod-0.synod.prod.svc:7101',
    SYNOD_RESTORE: '/backups',
  });
  expect(job!.spec.template.spec.volumes).toContainEqual({ name: 'data', persistentVolumeClaim: { claimName: 'data-synod-1' } });
  expect(variablesOf(renderChart('synod', 'restore.cluster=shop-2'))).toMatchObject(restored);
});

test('the pod that was to be restored starts only after a successful restore, or on a new volume', () => {
  const root = mkdtempSync(join(tmpdir(), 'synod-volumes-'));
  onTestFinished(() => removeTree(root));
  const initOf = (...values: readonly string[]) => nodesOf(renderChart('synod', ...values)).template.spec.initContainers[0];
  const check = initOf('restore.cluster=shop-2,restore.ordinal=1');
  const volumeWith = (...paths: readonly string[]): string => {
    const volume = mkdtempSync(join(root, 'volume-'));
    for (const path of paths) mkdirSync(join(volume, path), { recursive: true });
    return volume;
  };
  const exitCodeOn = (VOLUME: string, pod = 'synod-1', init = check) =>
    spawnSync('/bin/sh', init.command.slice(1), { env: { ...variablesIn(init, pod), VOLUME } }).status;

  const failed = volumeWith('synod-1', 'restored/shop-2/synod-1/staging');
  const withOtherClusters = [volumeWith('synod-1'), volumeWith('restored/shop-1/synod-1.restored')];
  expect([failed, failed, ...withOtherClusters].map((volume) => exitCodeOn(volume))).toEqual([1, 1, 1, 1]);
  expect(exitCodeOn(volumeWith('synod-0'), 'synod-0')).toBe(0);

  const [restored, replaced] = [volumeWith('synod-1', 'restored/shop-2/synod-1.restored'), volumeWith('lost+found')];
  expect([exitCodeOn(restored), exitCodeOn(replaced)]).toEqual([0, 0]);
  // The nodes have run, and restart.
  rmSync(join(restored, 'restored/shop-2/synod-1.restored'), { recursive: true });
  mkdirSync(join(replaced, 'restored/shop-2/synod-1'), { recursive: true });
  expect([exitCodeOn(restored), exitCodeOn(replaced)]).toEqual([0, 0]);
  expect(exitCodeOn(volumeWith('synod-0', 'restored/shop-2'), 'synod-0', initOf())).toBe(0);
});

test.each([
  ['restore.from=latest', 'Set restore.cluster'],
  ['restore.from=latest,restore.cluster=shop', 'Set restore.cluster'],
  ['restore.cluster=../other', 'restore'],
  ['restore.cluster=shop.2', 'restore'],
  ['preStopSeconds=120', 'Raise stopSeconds'],
  ['podLabels.app\\.kubernetes\\.io/name=other', 'Remove that label'],
  [`${RESTORE},restore.ordinal=3`, 'below initialReplicas'],
  [`${RESTORE},replicas=1`, 'Lower initialReplicas'],
  [`${RESTORE},env[0].name=SYNOD_DATA,env[0].value=/data/store`, 'Remove it from env'],
])('%s is refused', (values, remedy) => {
  expect(() => renderChart('synod', values)).toThrow(remedy);
});

test("the user's variables replace the chart's, since Helm refuses duplicates", () => {
  const ofKind = renderChart('synod', 'env[0].name=SYNOD_OPERATOR,env[0].value=[::]:7300,env[1].name=SYNOD_TOKEN,env[1].value=own');
  const names = nodesOf(ofKind).template.spec.containers[0].env.map(({ name }) => name);
  expect(names).toEqual([...new Set(names)]);
  expect(variablesOf(ofKind)).toMatchObject({ SYNOD_OPERATOR: '[::]:7300', SYNOD_TOKEN: 'own' });
});

test('all pods get the scheduling values, and only the nodes get their label and annotations', () => {
  const values = [
    'nodeSelector.disk=fast,tolerations[0].key=dedicated,imagePullSecrets[0].name=registry,priorityClassName=high',
    'affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].weight=7,podAnnotations.rotation=2,secretName=keys',
  ];
  const expected = {
    nodeSelector: { disk: 'fast' },
    tolerations: [{ key: 'dedicated' }],
    imagePullSecrets: [{ name: 'registry' }],
    priorityClassName: 'high',
    affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 7 }] } },
  };
  const ofKind = renderChart('synod', ...values);
  const { template } = nodesOf(ofKind);
  const jobs = [...jobPodsOf(ofKind), ...jobPodsOf(renderChart('synod', ...values, RESTORE))];
  expect(jobs).toHaveLength(8);
  for (const { spec } of [template, ...jobs]) expect(spec).toMatchObject(expected);
  for (const { metadata } of jobs) expect(metadata).toEqual({ labels: expect.not.objectContaining(template.metadata.labels) });
  expect(template.metadata.annotations).toEqual({
    rotation: '2',
    'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes': 'synod-tmp',
  });
  expect(template.spec.volumes).toContainEqual({ name: 'synod-secret', secret: { secretName: 'keys' } });
});

test.each([
  ['insecure=false', {}],
  ['insecure=true', { SYNOD_INSECURE: 'true' }],
  ['insecure=1', { SYNOD_INSECURE: '1' }],
  ['insecure=peer\\,operator', { SYNOD_INSECURE: 'peer,operator' }],
  ['env[0].name=SYNOD_SECRET,env[0].value=own', { SYNOD_SECRET: 'own' }],
])('with %s, the nodes and the jobs that contact them have the same credentials', (values, expected) => {
  const ofKind = renderChart('synod', values);
  const jobs = jobPodsOf(ofKind).flatMap(({ spec }) => (spec.containers[0].env === undefined ? [] : [spec.containers[0]]));
  const secrets = { 'cluster-secret': 'secret', 'operator-token': 'token' };
  const found = [nodesOf(ofKind).template.spec.containers[0], ...jobs].map((container) => {
    const { SYNOD_SECRET, SYNOD_TOKEN, SYNOD_INSECURE } = variablesIn(container, 'synod-0', secrets);
    return { SYNOD_SECRET, SYNOD_TOKEN, SYNOD_INSECURE };
  });
  expect(found).toEqual(Array(5).fill({ SYNOD_SECRET: 'secret', SYNOD_TOKEN: 'token', ...expected }));
});

test('a misspelt port in "insecure" is refused', () => {
  expect(() => renderChart('synod', 'insecure=peers')).toThrow(/insecure/);
});

test('only an installation founds a cluster, and not that of a restored one', () => {
  const actionsOf = (...values: string[]) =>
    renderChart('chat', ...values)('Job').flatMap(({ spec }) => spec.template.spec.containers[0].args?.[0] ?? []);
  expect(actionsOf()).toContain('init');
  for (const values of ['init=false', 'restore.cluster=shop-2']) expect(actionsOf(values)).not.toContain('init');
});

test.each([
  ['synod-tmp', 'volumeMounts[0].name=own,volumeMounts[0].mountPath=/tmp/cache'],
  ['own', 'volumeMounts[0].name=own,volumeMounts[0].mountPath=/tmp/'],
])('the nodes and the restore have the volume %s at /tmp with %s', (volume, values) => {
  const ofKind = renderChart('synod', RESTORE, 'volumes[0].name=own,volumes[0].emptyDir.sizeLimit=1Gi', values);
  for (const { template } of [nodesOf(ofKind), ofKind('Job').find(({ metadata }) => metadata.name === 'synod-restore')!.spec]) {
    expect(template.spec.containers[0].volumeMounts.filter(({ mountPath }) => /^\/tmp\/?$/.test(mountPath))).toMatchObject([
      { name: volume },
    ]);
    expect(template.spec.volumes).toContainEqual(expect.objectContaining({ name: volume }));
  }
});

test("the jobs look up the service's absolute name, in the domain of their cluster", () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-resolver-'));
  onTestFinished(() => removeTree(folder));
  writeFileSync(join(folder, 'synod'), '#!/bin/sh\nprintf %s "$SYNOD_AT"', { mode: 0o755 });
  const [job] = render('chat', CHART)('Job')[0]!.spec.template.spec.containers;
  const addressWith = (search: string): string => {
    writeFileSync(join(folder, 'resolv.conf'), `search ${search}\noptions ndots:5\n`);
    const env = { ...variablesIn(job, 'job'), PATH: `${folder}:${process.env.PATH}` };
    return execFileSync('/bin/sh', ['-c', job.command![2]!.replace('/etc', folder)], { env, encoding: 'utf8' });
  };
  expect(['prod.svc.k8s.test svc.k8s.test', 'prod.svc.k8s.test.', 'other.test'].map(addressWith)).toEqual([
    'chat.prod.svc.k8s.test.:7300',
    'chat.prod.svc.k8s.test.:7300',
    'chat.prod.svc.cluster.local.:7300',
  ]);
});

test('every job states its resources, and backups can have their own, and a storage class', () => {
  const defaults = renderChart('synod', 'storage.className=local');
  const own = renderChart('synod', 'backup.className=cold,backup.resources.limits.memory=1Gi');
  const resourcesOf = (ofKind: Rendered) => jobPodsOf(ofKind).map(({ spec }) => spec.containers[0].resources);
  expect(resourcesOf(defaults)).toEqual(
    [...Array(4).fill('256Mi'), '1360Mi'].map((memory) => ({ requests: { cpu: '50m', memory: '256Mi' }, limits: { memory } })),
  );
  expect(resourcesOf(own).filter(({ limits }) => limits.memory === '1Gi')).toHaveLength(2);
  // The class of an existing claim cannot change, so it does not follow that of the nodes.
  expect([defaults, own].map((ofKind) => ofKind('PersistentVolumeClaim')[0]!.spec.storageClassName)).toEqual([undefined, 'cold']);
});

test('labels and the delay of a stop are values, and the selector stays the same', () => {
  const ofKind = renderChart('synod', 'enabled=true,podLabels.tier=1,jobLabels.inject=false,preStopSeconds=0');
  const { selector, template } = nodesOf(ofKind);
  expect(selector.matchLabels).toEqual({ 'app.kubernetes.io/name': 'synod' });
  expect(template.metadata.labels).toEqual({ ...selector.matchLabels, tier: '1' });
  expect(jobPodsOf(ofKind).map(({ metadata }) => metadata.labels.inject)).toEqual(Array(5).fill('false'));
  expect(template.spec.containers[0].lifecycle.preStop.exec.command.at(-1)).toBe('synod transfer; sleep 0');
});

test('pods and jobs refuse to run in a namespace for which the chart was not rendered', () => {
  const ofKind = render('synod', CHART);
  for (const { command } of [nodesOf(ofKind).template.spec.initContainers[0], ofKind('Job')[0]!.spec.template.spec.containers[0]]) {
    const { status, stdout } = spawnSync('/bin/sh', command!.slice(1), { env: { NAMESPACE: 'staging' }, encoding: 'utf8' });
    expect([status, stdout]).toEqual([1, expect.stringContaining('--namespace staging')]);
  }
});
