import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';
import { checker } from '../../support/checkers.js';
import { ApiClient } from './api-client.js';

/** The first letter of a machine's name is its zone. */
const MACHINES = ['a1', 'a2', 'b1', 'b2', 'c1', 'c2'];
const CONTROLLERS = [
  ...['statefulset', 'job', 'cronjob', 'disruption', 'garbagecollector', 'serviceaccount'],
  ...['persistentvolume-binder', 'pvc-protection', 'pv-protection'],
];
const START_TIMEOUT_MS = 300_000;

const flags = (values: Readonly<Record<string, string | number | boolean>>): string[] =>
  Object.entries(values).map(([name, value]) => `--${name}=${value}`);

/** etcd, the API server, the controller manager and the scheduler of Kubernetes, on loopback, with six machines in three zones. */
export class ControlPlane {
  readonly #children: ChildProcess[] = [];
  #api: ApiClient | undefined;

  constructor(
    private readonly directory: string,
    private readonly logs: string,
  ) {}

  /** The environment in which `helm` and `kubectl` use this cluster, and no other. */
  get env(): NodeJS.ProcessEnv {
    return { PATH: process.env.PATH, HOME: this.directory, KUBECONFIG: join(this.directory, 'kubeconfig') };
  }

  async start(): Promise<ApiClient> {
    const [clientPort, peerPort, port] = (await freePorts(3)) as [number, number, number];
    const [etcd, peers, server] = [`http://127.0.0.1:${clientPort}`, `http://127.0.0.1:${peerPort}`, `https://127.0.0.1:${port}`];
    const [token, certificate] = [randomBytes(16).toString('hex'), join(this.directory, 'certs/apiserver.crt')];
    const key = this.#write(
      'sa.key',
      generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' }),
    );
    const kubeconfig = this.#write(
      'kubeconfig',
      JSON.stringify({
        apiVersion: 'v1',
        kind: 'Config',
        'current-context': 'test',
        contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
        users: [{ name: 'test', user: { token } }],
        clusters: [{ name: 'test', cluster: { server, 'certificate-authority': certificate } }],
      }),
    );
    this.#spawn('etcd', 'etcd', {
      'data-dir': join(this.directory, 'etcd'),
      'listen-client-urls': etcd,
      'advertise-client-urls': etcd,
      'listen-peer-urls': peers,
      'initial-advertise-peer-urls': peers,
      'initial-cluster': `default=${peers}`,
      'unsafe-no-fsync': true,
    });
    this.#spawn('apiserver', checker('kube-apiserver'), {
      'etcd-servers': etcd,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': port,
      'cert-dir': join(this.directory, 'certs'),
      'token-auth-file': this.#write('tokens.csv', `${token},admin,admin,system:masters\n`),
      'authorization-mode': 'RBAC',
      // The cache needs a newer etcd than Debian's.
      'watch-cache': false,
      'endpoint-reconciler-type': 'none',
      'service-cluster-ip-range': '10.96.0.0/16',
      'disable-admission-plugins': 'TaintNodesByCondition',
      'service-account-issuer': 'stand-in',
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
    });
    const connect = async (): Promise<ApiClient> => {
      this.#api?.close();
      this.#api = new ApiClient(server, token, readFileSync(certificate));
      if (await this.#api.call('GET', '/api/v1/namespaces/default/services/kubernetes')) return this.#api;
      throw new Error(`the API server has not started; see ${this.logs}`);
    };
    const api = await vi.waitFor(connect, { timeout: START_TIMEOUT_MS, interval: 1_000 });
    const common = { kubeconfig, 'secure-port': 0, 'leader-elect': false };
    this.#spawn('controllers', checker('kube-controller-manager'), {
      ...common,
      controllers: CONTROLLERS.join(),
      'flex-volume-plugin-dir': join(this.directory, 'flex'),
    });
    this.#spawn('scheduler', checker('kube-scheduler'), common);
    await registerMachines(api);
    return api;
  }

  async stop(): Promise<void> {
    this.#api?.close();
    await Promise.all(this.#children.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  }

  #write(name: string, content: string | Buffer): string {
    const path = join(this.directory, name);
    writeFileSync(path, content, { mode: 0o600 });
    return path;
  }

  #spawn(name: string, program: string, options: Parameters<typeof flags>[0]): void {
    const log = openSync(join(this.logs, `${name}.log`), 'a');
    // Linux shares CPU time between sessions. In the test's session, the control plane would delay the clients whose pauses are measured.
    const child = spawn(program, flags(options), { stdio: ['ignore', log, log], env: this.env, detached: true });
    closeSync(log);
    this.#children.push(child);
  }
}

const registerMachines = async (api: ApiClient): Promise<void> => {
  const capacity = { cpu: '64', memory: '256Gi', pods: '110' };
  for (const name of MACHINES)
    await api.call('POST', '/api/v1/nodes', {
      metadata: { name, labels: { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': name[0] } },
      status: { capacity, allocatable: capacity, conditions: [{ type: 'Ready', status: 'True' }] },
    });
  // It binds a claim at its first use, like the default classes of EKS, GKE and AKS.
  await api.call('POST', '/apis/storage.k8s.io/v1/storageclasses', {
    metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'example.com/stand-in',
    volumeBindingMode: 'WaitForFirstConsumer',
  });
};
