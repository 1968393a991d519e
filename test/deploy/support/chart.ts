import { parseAllDocuments } from 'yaml';
import { runChecker } from '../../support/checkers.js';
import { FOLDER } from './files.js';

export const CHART = `${FOLDER}helm`;

export const RELEASE_0_7 = 'b13e0776';
export const RELEASE_0_8 = '935859d5';
export const RELEASE_0_9 = '529466f9';
export const RELEASE_0_10 = 'eec9f61d';
export const RELEASE_0_11 = '43ee0f5f';
export const RELEASE_0_12 = 'ad6dedc4';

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
  readonly periodSeconds: number;
  readonly failureThreshold: number;
}

export interface Container {
  readonly command?: readonly string[];
  readonly image: string;
  readonly env: readonly ContainerVariable[];
  readonly envFrom: readonly object[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly resources: Readonly<Record<'requests' | 'limits', { readonly memory: string }>>;
  readonly startupProbe: Probe;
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
      readonly metadata: { readonly labels: Labels; readonly annotations?: Labels };
      readonly spec: {
        readonly containers: readonly [Container];
        readonly initContainers: readonly [Pick<Container, 'env'> & { readonly command: readonly string[] }];
        readonly volumes?: readonly object[];
        readonly terminationGracePeriodSeconds: number;
        readonly securityContext: { readonly runAsUser: number };
      };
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

/** The nightly Kubernetes job. */
export interface CronJob {
  readonly kind: 'CronJob';
  readonly spec: {
    readonly jobTemplate: {
      readonly spec: {
        readonly template: {
          readonly metadata: { readonly labels: Labels };
          readonly spec: {
            readonly containers: readonly [
              Pick<Container, 'image' | 'env' | 'resources' | 'volumeMounts'> & { readonly command: readonly string[] },
            ];
          };
        };
      };
    };
  };
}

export interface Job {
  readonly kind: 'Job';
  readonly metadata: { readonly name: string; readonly annotations?: Labels };
  readonly spec: {
    readonly template: {
      readonly metadata: { readonly labels: Labels };
      readonly spec: {
        readonly containers: readonly [
          Pick<Container, 'command' | 'env' | 'resources' | 'volumeMounts'> & { readonly args?: readonly string[] },
        ];
        readonly volumes?: readonly object[];
      };
    };
  };
}

interface Claim {
  readonly kind: 'PersistentVolumeClaim';
  readonly spec: { readonly storageClassName?: string };
}

type KubernetesObject = Claim | StatefulSet | Service | Budget | Policy | CronJob | Job;

/** Runs `helm template`, and returns a function that selects the objects of one kind. */
export const render = (...args: readonly string[]) => {
  const [code, output] = runChecker('helm', 'template', '--namespace', 'prod', ...args);
  if (code !== 0) throw new Error(output);
  const objects = parseAllDocuments(output).map((document) => document.toJS() as KubernetesObject);
  return <K extends KubernetesObject['kind']>(kind: K) =>
    objects.filter((each): each is Extract<KubernetesObject, { kind: K }> => each.kind === kind);
};

/** Renders the chart with its backup job. `settings` are Helm's `--set` values. */
export const renderChart = (release = 'synod', ...settings: readonly string[]) =>
  render(release, CHART, '--set', ['backup.enabled=true', ...settings].join());
