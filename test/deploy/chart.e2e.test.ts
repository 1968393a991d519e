import { expect, test } from 'vitest';
import { environmentConfig } from '../../packages/redis-store/src/environment-config.js';
import { runChecker } from '../support/checkers.js';
import { type Budget, CHART, type Policy, renderChart, type Service } from './support/chart.js';
import { variablesIn } from './support/deployments.js';
import { compose, image, unit } from './support/files.js';

const ofKind = renderChart();
const { metadata, spec } = ofKind('StatefulSet')[0]!;
const pod = spec.template.spec.containers[0];

const ALL_OPTIONS = [
  'backup.enabled=true,podMonitor=true,storage.className=local,secretName=keys,env[0].name=SYNOD_TLS_CA,env[0].value=/tls/ca.crt',
  'volumes[0].name=tls,volumes[0].secret.secretName=tls,volumeMounts[0].name=tls,volumeMounts[0].mountPath=/tls',
].join();

test('helm lint accepts the chart, with its defaults and with all options', () => {
  for (const args of [[], ['--set', ALL_OPTIONS]])
    expect(runChecker('helm', 'lint', '--strict', CHART, ...args)).toEqual([0, expect.stringContaining('0 chart(s) failed')]);
});

test('misspelt and impossible values are refused', () => {
  expect(() => renderChart('synod', 'replica=5')).toThrow(/replica\b/);
  expect(() => renderChart('synod', 'maxmemoryMiB=1')).toThrow(/maxmemoryMiB/);
});

test("every service, budget and policy selects the store's pods, and names ports that they have", () => {
  const labels = spec.template.metadata.labels;
  const ports = pod.ports.map(({ name }) => name);
  expect(pod.ports.map(({ containerPort }) => containerPort)).toEqual(image().ports);
  expect(spec.selector.matchLabels).toEqual(labels);
  for (const service of ofKind('Service')) {
    expect(service.spec.selector).toEqual(labels);
    expect(ports).toEqual(expect.arrayContaining(service.spec.ports.map(({ targetPort }) => targetPort)));
  }
  const [budget] = ofKind('PodDisruptionBudget') as [Budget];
  const [policy] = ofKind('NetworkPolicy') as [Policy];
  expect([budget.spec.selector.matchLabels, policy.spec.podSelector.matchLabels]).toEqual([labels, labels]);
  expect(ports).toEqual(expect.arrayContaining(policy.spec.ingress.flatMap((rule) => rule.ports ?? []).map(({ port }) => port)));
  for (const { httpGet } of [pod.startupProbe, pod.livenessProbe, pod.readinessProbe]) expect(httpGet.port).toBe('operator');
});

test('pods have DNS names before they are ready, and mount their data where the image expects it', () => {
  const headless = ofKind('Service').find((service: Service) => service.metadata.name === spec.serviceName)!;
  expect(headless.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
  expect(pod.volumeMounts).toContainEqual({ name: spec.volumeClaimTemplates[0]!.metadata.name, mountPath: image().volume });
  expect(`${spec.template.spec.securityContext.runAsUser}`).toBe(image().user.split(':')[0]);
  const peers = headless.spec.ports.find(({ name }) => name === 'peers')!.port;
  const idOf = (i: number): string => `${metadata.name}-${i}`;
  const configOf = (i: number) => environmentConfig(variablesIn(pod, idOf(i)), idOf(i));
  const first = Array.from({ length: spec.replicas }, (_, i) => ({
    id: idOf(i),
    address: `tcp://${idOf(i)}.${spec.serviceName}.prod.svc:${peers}`,
  }));
  expect(configOf(0).nodes.map(({ id, address }) => ({ id, address }))).toEqual(first);
  // Pods that are added later join these.
  const later = configOf(spec.replicas);
  expect(later.join).toEqual(first.map(({ address }) => address));
  expect(later.nodes[0]!.address).toBe(`tcp://${idOf(spec.replicas)}.${spec.serviceName}.prod.svc:${peers}`);
});

test('a release with more replicas keeps the initial peers, under its own name', () => {
  const scaled = renderChart('carts', 'replicas=5', ALL_OPTIONS)('StatefulSet')[0]!.spec;
  expect([scaled.replicas, variablesIn(scaled.template.spec.containers[0], 'carts-4')]).toMatchObject([
    5,
    {
      SYNOD_PEERS: 'carts-0=carts-0.carts.prod.svc:7101,carts-1=carts-1.carts.prod.svc:7101,carts-2=carts-2.carts.prod.svc:7101',
      SYNOD_SEEDS: 'carts-3.carts.prod.svc:7101,carts-4.carts.prod.svc:7101',
      SYNOD_ADDRESS: 'carts-4.carts.prod.svc:7101',
      SYNOD_TLS_CA: '/tls/ca.crt',
    },
  ]);
});

test("the container's memory follows the node's budget", () => {
  const large = renderChart('synod', 'maxmemoryMiB=4096')('StatefulSet')[0]!.spec.template.spec.containers[0];
  expect([pod, large].map((each) => [variablesIn(each, 'synod-0').SYNOD_MAXMEMORY, each.resources])).toMatchObject([
    ['384mb', { requests: { memory: '1360Mi' }, limits: { memory: '1360Mi' } }],
    ['4096mb', { requests: { memory: '10640Mi' }, limits: { memory: '10640Mi' } }],
  ]);
});

test('the chart allows as long for a start, a hang and a stop as the other deployments', () => {
  const [start, hang] = [pod.startupProbe, pod.livenessProbe].map(
    ({ periodSeconds, failureThreshold }) => periodSeconds * failureThreshold,
  );
  const stop = spec.template.spec.terminationGracePeriodSeconds;
  expect(['TimeoutStartSec', 'WatchdogSec', 'TimeoutStopSec'].map((name) => Number(unit().get(name)))).toEqual([start, hang, stop]);
  expect(compose().services['kv-a']).toMatchObject({ stop_grace_period: `${stop}s` });
});

test('nightly backups use the image of the nodes, have a writable folder, and receive no traffic', () => {
  const { metadata: own, spec: job } = ofKind('CronJob')[0]!.spec.jobTemplate.spec.template;
  const [backup] = job.containers;
  expect([backup.image, backup.volumeMounts[0]?.mountPath]).toEqual([pod.image, backup.command[2]]);
  expect(own.labels).not.toEqual(spec.selector.matchLabels);
});
