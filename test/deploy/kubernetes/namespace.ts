import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { vi } from 'vitest';
import type { OperatorStatus } from '../../../packages/operator/src/status/status.js';
import { type Checker, checker } from '../../support/checkers.js';
import { CHART } from '../support/chart.js';
import type { ApiClient } from './api-client.js';
import type { Kubelet } from './kubelet.js';
import type { Claim, Container, NetworkPolicy, Pod, StatefulSet, Strings } from './objects.js';
import { isReady, pathOf } from './objects.js';
import type { NetworkOptions } from './pod-network.js';

/** Only a failure reaches this timeout, which is also Helm's. */
const WAIT = { timeout: 300_000, interval: 500 };

/** Polls until `check` returns a truthy value. */
export const until = <T>(check: () => T | Promise<T>) => vi.waitUntil(check, WAIT);

/** The program that `helm` and `upgrade` run. */
export type HelmProgram = 'helm' | 'helm3';

/** A namespace with the Pod Security level "restricted", and a user's tools for the release `synod` in it. */
export class Namespace {
  constructor(
    readonly name: string,
    private readonly api: ApiClient,
    private readonly kubelet: Kubelet,
    private readonly env: NodeJS.ProcessEnv,
    readonly helmProgram: HelmProgram,
  ) {}

  async create(): Promise<void> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await this.api.call('POST', '/api/v1/namespaces', { metadata: { name: this.name, labels } });
    await until(() => this.api.call('GET', pathOf('serviceaccounts', this.name, 'default')));
  }

  /** Kills all pods, and stops their controllers. */
  async close(): Promise<void> {
    for (const kind of ['apps/v1/statefulsets', 'batch/v1/cronjobs', 'batch/v1/jobs'])
      await this.api.call('DELETE', `/apis/${kind.replace('v1/', `v1/namespaces/${this.name}/`)}`);
    for (const pod of this.#allPods()) this.kubelet.kill(pod);
  }

  log(line: string): void {
    this.kubelet.log(this.name, line);
  }

  /** Runs Helm, and rejects with its output if it fails. `CHART` stands for the chart's path. */
  helm(line: string, chart = CHART): Promise<void> {
    // Installs validate the manifests. Repeating that would take most of the CPU time of each upgrade.
    return this.#run(this.helmProgram, line.startsWith('upgrade') ? `${line} --disable-openapi-validation` : line, chart);
  }

  /** Changes some values, and waits until the release is ready. */
  upgrade(values: string): Promise<void> {
    return this.helm(`upgrade synod CHART --reuse-values --set ${values} --wait`);
  }

  kubectl(line: string): Promise<void> {
    return this.#run('kubectl', line);
  }

  /** Creates or replaces a secret. */
  async setSecret(name: string, stringData: Strings): Promise<void> {
    await this.api.call('DELETE', pathOf('secrets', this.name, name));
    await this.api.call('POST', pathOf('secrets', this.name, ''), { metadata: { name }, stringData });
  }

  /** Starts a pod outside the release, and resolves with it once it is ready. */
  async runPod(name: string, labels: Strings, container: Omit<Container, 'name'>): Promise<Pod> {
    const securityContext = {
      runAsNonRoot: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    };
    const spec = { automountServiceAccountToken: false, containers: [{ name, securityContext, ...container }] };
    if (!(await this.api.call('POST', pathOf('pods', this.name, ''), { metadata: { name, labels }, spec })))
      throw new Error(`the API server has refused the pod ${name}`);
    return until(() => this.#allPods().find((pod) => pod.metadata.name === name && isReady(pod)));
  }

  /** Returns the release's policy, as the API server has stored it. */
  async networkPolicy(): Promise<NetworkPolicy> {
    return (await this.api.call<NetworkPolicy>('GET', `/apis/networking.k8s.io/v1/namespaces/${this.name}/networkpolicies/synod`))!;
  }

  /** Evicts a pod, as `kubectl drain` does. Resolves with false if the disruption budget forbids it. */
  async evict(name: string): Promise<boolean> {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace: this.name } };
    return (await this.api.call('POST', `${pathOf('pods', this.name, name)}/eviction`, eviction)) !== undefined;
  }

  /** Returns the pods of a release's nodes. */
  pods(release = 'synod'): readonly Pod[] {
    return this.#allPods().filter(({ metadata }) => metadata.labels?.['app.kubernetes.io/name'] === release);
  }

  pod(name: string): Pod | undefined {
    return this.#allPods().find(({ metadata }) => metadata.name === name);
  }

  freeze(pod: string): void {
    this.kubelet.freeze(this.pod(pod)!);
  }

  /** Returns the output of the pods of a job that has not been deleted. */
  logsOfJob(job: string): string {
    return this.#allPods()
      .filter(({ metadata }) => metadata.labels?.['job-name'] === job)
      .map(({ metadata }) => readFileSync(this.kubelet.runtime.logOf(this.name, metadata.name), 'utf8'))
      .join('');
  }

  async folderOfClaim(name: string): Promise<string> {
    return this.kubelet.runtime.folderOf((await this.api.call<Claim>('GET', pathOf('persistentvolumeclaims', this.name, name)))!);
  }

  folderOfEmptyDir(pod: string, volume: string): string {
    return this.kubelet.runtime.scratchOf(this.pod(pod)!, volume);
  }

  /** Waits until a pod's container waits for this reason. */
  async untilWaiting(pod: string, reason: string): Promise<void> {
    await until(() => this.pod(pod)?.status.containerStatuses?.[0]?.state.waiting?.reason === reason);
  }

  configureNetwork(options: NetworkOptions): void {
    this.kubelet.network.options.set(this.name, options);
  }

  /** Returns the address of a service, or of a pod of a headless service. */
  addressOf(host: string): string {
    const [address] = this.kubelet.network.resolve(this.name, host);
    if (address === undefined) throw new Error(`${host} does not resolve`);
    return address;
  }

  async statusOf(pod: string): Promise<OperatorStatus> {
    return (await fetch(`http://${this.addressOf(`${pod}.synod`)}:7300/status`)).json();
  }

  async members(): Promise<readonly string[] | undefined> {
    return (await this.statusOf('synod-0')).members?.list.map(({ node }) => node).sort();
  }

  /** Waits until the StatefulSet has `count` pods, all of them current and ready, and none of `replaced` among them. */
  async settle(count: number, replaced: readonly Pod[] = []): Promise<void> {
    await until(() => replaced.every(({ metadata }) => this.pod(metadata.name)?.metadata.uid !== metadata.uid));
    await until(async () => {
      const { metadata, status } = (await this.api.call<StatefulSet>('GET', `/apis/apps/v1/namespaces/${this.name}/statefulsets/synod`))!;
      const counts = [status.replicas, status.readyReplicas, status.updatedReplicas];
      return status.observedGeneration === metadata.generation && counts.every((each = 0) => each === count);
    });
  }

  #allPods(): readonly Pod[] {
    return [...this.kubelet.pods.values()].filter(({ metadata }) => metadata.namespace === this.name);
  }

  #run(program: Checker, line: string, chart = CHART): Promise<void> {
    this.log(`$ ${program} ${line}`);
    const args = ['--namespace', this.name, ...line.split(' ').map((word) => (word === 'CHART' ? chart : word))];
    return new Promise((resolve, reject) => {
      execFile(checker(program), args, { env: this.env }, (error, _, errors) => {
        this.log(`${program} has ${error ? 'failed' : 'succeeded'} ${errors.trim()}`);
        if (error) reject(error);
        else resolve();
      });
    });
  }
}
