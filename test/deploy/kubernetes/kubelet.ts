import { appendFileSync, chmodSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ApiClient } from './api-client.js';
import { ContainerRuntime, type Image } from './container-runtime.js';
import type { Claim, Pod } from './objects.js';
import { PodNetwork } from './pod-network.js';
import { PodWorker } from './pod-worker.js';

/** Stands in for the kubelets of all machines, and for a volume provisioner. `test/deploy/README.md` lists its limits. */
export class Kubelet {
  readonly pods: ReadonlyMap<string, Pod>;
  readonly network: PodNetwork;
  readonly runtime: ContainerRuntime;
  readonly #workers = new Map<string, PodWorker>();

  constructor(
    private readonly api: ApiClient,
    images: Readonly<Record<string, Image>>,
    directory: string,
    private readonly logs: string,
  ) {
    const dnsSocket = join(directory, 'dns.sock');
    this.pods = api.watch<Pod>('pods', (pod, isGone) => this.#onPod(pod, isGone));
    this.network = new PodNetwork(api, this.pods, dnsSocket);
    this.runtime = new ContainerRuntime(api, images, { directory, logs, dnsSocket });
    api.watch<Claim>('persistentvolumeclaims', (claim, isGone) => this.#onClaim(claim, isGone));
  }

  /** Appends to the journal of a namespace. */
  log(namespace: string, line: string): void {
    appendFileSync(join(this.logs, `${namespace}.log`), `${new Date().toISOString().slice(11, 23)} ${line}\n`);
  }

  freeze({ metadata }: Pod): void {
    this.#workers.get(metadata.uid)!.freeze();
  }

  kill({ metadata }: Pod): void {
    this.#workers.get(metadata.uid)?.kill();
  }

  async close(): Promise<void> {
    this.network.close();
    for (const worker of this.#workers.values()) worker.kill();
    await this.runtime.close();
  }

  #onPod(pod: Pod, isGone: boolean): void {
    const { uid, name, namespace, deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata;
    if (pod.spec.nodeName !== undefined && !this.#workers.has(uid)) {
      const log = (event: string): void => this.log(namespace, `  ${name} ${event}`);
      const worker = new PodWorker(pod, this.network.allocate(namespace), this.api, this.runtime, log);
      void worker.finished.then(() => this.network.release(namespace, worker.ip));
      this.#workers.set(uid, worker);
    }
    if (isGone || deletionTimestamp !== undefined) void this.#workers.get(uid)?.terminate(deletionGracePeriodSeconds);
  }

  #onClaim(claim: Claim, isGone: boolean): void {
    const path = this.runtime.folderOf(claim);
    const { uid, name, namespace, annotations } = claim.metadata;
    const { volumeName, accessModes, storageClassName, resources } = claim.spec;
    if (isGone) rmSync(path, { recursive: true, force: true });
    if (isGone || volumeName !== undefined || annotations?.['volume.kubernetes.io/selected-node'] === undefined) return;
    // A new file system, after fsGroup has been applied.
    mkdirSync(join(path, 'lost+found'), { recursive: true });
    chmodSync(path, 0o2775);
    void this.api.call('POST', '/api/v1/persistentvolumes', {
      metadata: { name: `pv-${uid}` },
      spec: { accessModes, storageClassName, capacity: resources.requests, hostPath: { path }, claimRef: { uid, name, namespace } },
    });
  }
}
