import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse, parseAllDocuments } from 'yaml';

export const FOLDER = fileURLToPath(new URL('../../../examples/deploy/', import.meta.url));
const textOf = (name: string): string => readFileSync(`${FOLDER}${name}`, 'utf8');

export type Variables = Readonly<Record<string, string>>;

/** The defaults of a container of the image. */
export interface Image {
  readonly variables: Variables;
  readonly directory: string;
  readonly command: readonly string[];
  readonly healthcheck: readonly string[];
  readonly ports: readonly number[];
  readonly user: string;
  readonly volume: string;
}

/** The last stage of the Dockerfile. */
export const image = (): Image => {
  const lines = textOf('Dockerfile')
    .replace(/^#.*\n/gm, '')
    .replace(/\\\n/g, ' ')
    .split('\n');
  const instructions = lines.slice(lines.findLastIndex((line) => line.startsWith('FROM '))).map((line) => {
    const [name = '', ...rest] = line.split(' ');
    return { name, rest: rest.join(' ') };
  });
  const all = (wanted: string): readonly string[] => instructions.filter(({ name }) => name === wanted).map(({ rest }) => rest);
  const one = (wanted: string): string => all(wanted).at(-1) ?? '';
  return {
    variables: Object.fromEntries(all('ENV').flatMap((text) => text.split(' ').map((each) => each.split(/=(.*)/).slice(0, 2)))),
    directory: one('WORKDIR'),
    command: JSON.parse(one('CMD')),
    healthcheck: JSON.parse(one('HEALTHCHECK').replace(/^.* CMD /, '')),
    ports: one('EXPOSE').split(' ').map(Number),
    user: one('USER'),
    volume: one('VOLUME'),
  };
};

export interface ComposeService {
  readonly image: string;
  readonly build?: { readonly context: string; readonly dockerfile: string };
  readonly pull_policy?: string;
  readonly environment?: Variables;
  readonly ports: readonly string[];
  readonly volumes: readonly string[];
  readonly healthcheck?: { readonly test: readonly string[] };
}

export interface Compose {
  readonly services: Readonly<Record<string, ComposeService>>;
  readonly volumes: Readonly<Record<string, unknown>>;
}

export const compose = (): Compose => parse(textOf('compose.yaml'), { merge: true }) as Compose;

type Labels = Readonly<Record<string, string>>;

export interface ContainerVariable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly fieldRef?: { readonly fieldPath: string };
    readonly secretKeyRef?: { readonly name: string; readonly key: string; readonly optional: boolean };
  };
}

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
}

export interface Container {
  readonly image: string;
  readonly env: readonly ContainerVariable[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly livenessProbe: Probe;
  readonly readinessProbe: Probe;
  readonly lifecycle: { readonly preStop: { readonly exec: { readonly command: readonly string[] } } };
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

export interface StatefulSet {
  readonly kind: 'StatefulSet';
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly serviceName: string;
    readonly replicas: number;
    readonly selector: { readonly matchLabels: Labels };
    readonly template: {
      readonly metadata: { readonly labels: Labels };
      readonly spec: { readonly containers: readonly [Container]; readonly securityContext: { readonly runAsUser: number } };
    };
    readonly volumeClaimTemplates: readonly { readonly metadata: { readonly name: string } }[];
  };
}

export interface Service {
  readonly kind: 'Service';
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly clusterIP?: string;
    readonly publishNotReadyAddresses?: boolean;
    readonly selector: Labels;
    readonly ports: readonly { readonly name: string; readonly port: number; readonly targetPort: string }[];
  };
}

export interface Budget {
  readonly kind: 'PodDisruptionBudget';
  readonly spec: { readonly selector: { readonly matchLabels: Labels } };
}

export interface Policy {
  readonly kind: 'NetworkPolicy';
  readonly spec: {
    readonly podSelector: { readonly matchLabels: Labels };
    readonly ingress: readonly { readonly ports?: readonly { readonly port: string }[] }[];
  };
}

export type KubernetesObject = StatefulSet | Service | Budget | Policy;

export const kubernetes = (): readonly KubernetesObject[] =>
  parseAllDocuments(textOf('kubernetes.yaml')).map((document) => document.toJS() as KubernetesObject);

/** The nightly Kubernetes job. */
export interface CronJob {
  readonly kind: 'CronJob';
  readonly spec: {
    readonly jobTemplate: {
      readonly spec: {
        readonly template: {
          readonly metadata: { readonly labels: Labels };
          readonly spec: {
            readonly containers: readonly [Pick<Container, 'image' | 'env' | 'volumeMounts'> & { readonly command: readonly string[] }];
          };
        };
      };
    };
  };
}

export const backupJob = (): CronJob =>
  parseAllDocuments(textOf('kubernetes-backup.yaml'))
    .map((document) => document.toJS() as CronJob)
    .find(({ kind }) => kind === 'CronJob')!;

/** Parses `NAME=VALUE` lines into the values of each name. */
const settings = (text: string): ReadonlyMap<string, readonly string[]> => {
  const found = new Map<string, readonly string[]>();
  for (const [, name = '', value = ''] of text.matchAll(/^(\w+)=(.*)$/gm)) found.set(name, [...(found.get(name) ?? []), value]);
  return found;
};

export const unit = (name = 'synod@.service'): ReadonlyMap<string, readonly string[]> => settings(textOf(`systemd/${name}`));

export const unitVariables = (): Variables =>
  Object.fromEntries([...settings(textOf('systemd/synod.env'))].map(([name, values]) => [name, values.at(-1)!]));

export const prometheus = () =>
  parse(textOf('monitoring/prometheus.yml')) as {
    readonly rule_files: readonly string[];
    readonly scrape_configs: readonly [{ readonly static_configs: readonly [{ readonly targets: readonly string[] }] }];
  };

export const grafana = () => ({
  datasource: (parse(textOf('monitoring/datasources.yaml')) as { datasources: readonly [{ url: string }] }).datasources[0],
  provider: (parse(textOf('monitoring/dashboards.yaml')) as { providers: readonly [{ options: { path: string } }] }).providers[0],
});
