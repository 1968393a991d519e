import { type Container, renderChart } from './chart.js';
import { compose, type Image, image, unit, unitVariables, type Variables } from './files.js';

/** A process, as the deployment files start it. */
export interface Started {
  /** The name of its machine. */
  readonly host: string;
  readonly variables: Variables;
  readonly command: readonly string[];
  readonly redis: number;
  readonly ready: { readonly port: number; readonly path: string };
  /** The paths of further probes, on the same port. */
  readonly probes?: readonly string[];
  /** The health-check commands, which run on its machine. */
  readonly healthchecks?: readonly (readonly string[])[];
  /** The command that runs on its machine before SIGTERM. */
  readonly beforeStop?: readonly string[];
}

/** The nightly backup job, and its target folder. */
export interface NightlyBackup extends Pick<Started, 'host' | 'variables' | 'command'> {
  readonly folder: string;
}

export interface Deployment {
  readonly name: string;
  readonly backup?: NightlyBackup;
  /** The directories of the program and of the data. */
  readonly program: string;
  readonly data: string;
  readonly nodes: readonly Started[];
}

const portIn = (place: string): number => Number(place.slice(place.lastIndexOf(':') + 1));

/** The values that the deployment's guide has the user create. */
export const SECRET = 'the-secret-of-this-deployment-0123456789';
const OWN_VALUES: Variables = { SYNOD_SECRET: SECRET, SYNOD_REDIS_PASSWORD: 'the-password' };

/** Fills in the required variables of the Compose file. */
const interpolated = (variables: Variables = {}): Variables =>
  Object.fromEntries(
    Object.entries(variables).map(([name, value]) => [name, value.replace(/^\$\{(\w+):\?.*\}$/, (_, own) => OWN_VALUES[own]!)]),
  );

const withCompose = ({ variables, directory, command, volume, healthcheck: ofImage }: Image): Deployment => ({
  name: 'Compose',
  program: directory,
  data: volume,
  nodes: Object.entries(compose().services)
    .filter(([, { environment }]) => environment?.SYNOD_NODE !== undefined)
    .map(([host, { environment, ports, healthcheck }]) => ({
      host,
      variables: { ...variables, ...interpolated(environment) },
      command,
      redis: portIn(ports[0]!),
      ready: { port: portIn(ports[1]!), path: '/readyz' },
      healthchecks: [ofImage, healthcheck!.test.slice(1)],
    })),
});

/** Resolves the variables of a container as Kubernetes does. A variable whose secret is missing is omitted. */
export const variablesIn = ({ env }: Pick<Container, 'env'>, pod: string, secrets: Variables = {}): Variables => {
  const found: Record<string, string> = {};
  for (const { name, value, valueFrom } of env) {
    if (valueFrom?.fieldRef?.fieldPath === 'metadata.name') found[name] = pod;
    if (valueFrom?.fieldRef?.fieldPath === 'metadata.namespace') found[name] = 'prod';
    const secret = secrets[valueFrom?.secretKeyRef?.key ?? ''];
    if (secret !== undefined) found[name] = secret;
    if (value !== undefined) found[name] = value.replace(/\$\((\w+)\)/g, (all, other: string) => found[other] ?? all);
  }
  return found;
};

/** Parses a `synod backup FOLDER …` command. */
const backupBy = (command: readonly string[], host: string, variables: Variables): NightlyBackup => ({
  host,
  variables,
  command,
  folder: command[command.indexOf('backup') + 1]!,
});

const SECRETS = { 'cluster-secret': SECRET, 'redis-password': OWN_VALUES.SYNOD_REDIS_PASSWORD! };

const withKubernetes = ({ variables, directory, command, volume }: Image): Deployment => {
  const ofKind = renderChart();
  const { metadata, spec } = ofKind('StatefulSet')[0]!;
  const [container] = spec.template.spec.containers;
  const [job] = ofKind('CronJob')[0]!.spec.jobTemplate.spec.template.spec.containers;
  const port = (name: string): number => container.ports.find((each) => each.name === name)!.containerPort;
  const { httpGet } = container.readinessProbe;
  return {
    name: 'Kubernetes',
    backup: backupBy(job.command, `${metadata.name}-backup`, { ...variables, ...variablesIn(job, 'backup', SECRETS) }),
    program: directory,
    data: volume,
    nodes: Array.from({ length: spec.replicas }, (_, i) => `${metadata.name}-${i}`).map((pod) => ({
      host: `${pod}.${spec.serviceName}.prod.svc`,
      variables: { ...variables, ...variablesIn(container, pod, SECRETS) },
      command,
      redis: port('redis'),
      ready: { port: port(httpGet.port), path: httpGet.path },
      probes: [container.startupProbe, container.livenessProbe].map((probe) => probe.httpGet.path),
      beforeStop: container.lifecycle.preStop.exec.command,
    })),
  };
};

/** Returns the host of the first node. */
const hostOf = (peers: string): string => /=([^:]+):/.exec(peers)![1]!;

const withSystemd = (): Deployment => {
  const service = unit();
  const one = (name: string): string => service.get(name)!.at(-1)!;
  const own = (node: string): Variables =>
    Object.fromEntries(
      one('Environment')
        .split(' ')
        .map((each) => each.replace('%i', node).split('=')),
    );
  const common: Variables = { ...unitVariables(), SYNOD_SECRET: SECRET };
  return {
    name: 'systemd',
    backup: backupBy(unit('synod-backup.service').get('ExecStart')!.at(-1)!.split(' '), hostOf(common.SYNOD_PEERS!), common),
    program: one('WorkingDirectory'),
    data: `/var/lib/${one('StateDirectory')}`,
    nodes: common.SYNOD_PEERS!.split(',').map((peer) => {
      const [, node, host] = /^(\w+)=(.+):\d+$/.exec(peer)!;
      return {
        host: host!,
        variables: { ...own(node!), ...common },
        command: one('ExecStart').split(' '),
        redis: portIn(common.SYNOD_REDIS!),
        ready: { port: portIn(common.SYNOD_OPERATOR!), path: '/readyz' },
      };
    }),
  };
};

export const deployments = (): readonly Deployment[] => [withCompose(image()), withKubernetes(image()), withSystemd()];
