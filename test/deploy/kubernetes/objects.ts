/** The fields of Kubernetes objects that the tests use. */

export type Strings = Readonly<Record<string, string>>;

export interface Metadata {
  readonly uid: string;
  readonly name: string;
  readonly namespace: string;
  readonly generation?: number;
  readonly labels?: Strings;
  readonly annotations?: Strings;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
}

interface KeySelector {
  readonly name: string;
  readonly key: string;
  readonly optional?: boolean;
}

export interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef?: { readonly fieldPath: string }; readonly secretKeyRef?: KeySelector };
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string | number };
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly Variable[];
  readonly envFrom?: readonly { readonly configMapRef: { readonly name: string } }[];
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
  readonly startupProbe?: Probe;
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly lifecycle?: { readonly preStop?: { readonly exec: { readonly command: readonly string[] } } };
}

export interface Volume {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly secret?: { readonly secretName: string; readonly optional?: boolean };
}

export interface Pod {
  readonly metadata: Metadata;
  readonly spec: {
    readonly nodeName?: string;
    readonly hostname?: string;
    readonly subdomain?: string;
    readonly restartPolicy: 'Always' | 'OnFailure' | 'Never';
    readonly terminationGracePeriodSeconds: number;
    readonly containers: readonly [Container];
    readonly initContainers?: readonly Container[];
    readonly volumes?: readonly Volume[];
  };
  readonly status: {
    readonly phase: 'Pending' | 'Running' | 'Succeeded' | 'Failed';
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly containerStatuses?: readonly { readonly state: { readonly waiting?: { readonly reason: string } } }[];
  };
}

export interface Service {
  readonly metadata: Metadata;
  readonly spec: {
    readonly clusterIP: string;
    readonly selector?: Strings;
    readonly publishNotReadyAddresses?: boolean;
    readonly ports: readonly { readonly port: number; readonly targetPort: string | number }[];
  };
}

export interface Claim {
  readonly metadata: Metadata;
  readonly spec: {
    readonly volumeName?: string;
    readonly accessModes: readonly string[];
    readonly storageClassName: string;
    readonly resources: { readonly requests: Strings };
  };
}

export interface StatefulSet {
  readonly metadata: Metadata;
  readonly status: Readonly<Partial<Record<'observedGeneration' | 'replicas' | 'readyReplicas' | 'updatedReplicas', number>>>;
}

interface LabelSelector {
  readonly matchLabels: Strings;
}

export interface NetworkPolicy {
  readonly spec: {
    readonly podSelector: LabelSelector;
    readonly ingress: readonly {
      readonly from?: readonly { readonly podSelector?: LabelSelector }[];
      readonly ports?: readonly { readonly port: string | number }[];
    }[];
  };
}

export const pathOf = (kind: string, namespace: string, name: string): string => `/api/v1/namespaces/${namespace}/${kind}/${name}`;

export const isFinished = ({ status }: Pod): boolean => status.phase === 'Succeeded' || status.phase === 'Failed';

export const isReady = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined && (status.conditions ?? []).some(({ type, status }) => type === 'Ready' && status === 'True');

/** Resolves a port's name or number. */
export const portOf = ({ spec }: Pod, port: string | number): number =>
  spec.containers[0].ports?.find(({ name }) => name === port)?.containerPort ?? Number(port);
