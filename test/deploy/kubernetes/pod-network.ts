import { randomInt } from 'node:crypto';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { ApiClient } from './api-client.js';
import { isFinished, isReady, type Pod, portOf, type Service } from './objects.js';

/** The behaviour of the network in one namespace. */
export interface NetworkOptions {
  /** How long each machine caches DNS answers, including negative ones. */
  readonly dnsCacheMs?: number;
  /** Gives new pods the addresses of earlier ones. */
  readonly reusesAddresses?: boolean;
}

/** Stands in for the pods' addresses, the cluster's DNS and kube-proxy. All addresses are in a random `127.N.0.0/16`. */
export class PodNetwork {
  readonly options = new Map<string, NetworkOptions>();
  /** Its last digit separates the files that run at the same time. */
  readonly #subnet = `127.${randomInt(2, 25)}${Number(process.env.VITEST_POOL_ID) % 10}`;
  readonly #released = new Map<string, string[]>();
  readonly #proxies = new Map<string, { readonly ip: string; readonly servers: readonly Server[] }>();
  readonly #dnsCache = new Map<string, { readonly until: number; readonly addresses: readonly string[] }>();
  readonly #services: ReadonlyMap<string, Service>;
  readonly #dns: Server;
  #allocated = 0;

  /** `dnsSocket` is the UNIX socket at which `pod-sandbox.mjs` resolves names. */
  constructor(
    api: ApiClient,
    private readonly pods: ReadonlyMap<string, Pod>,
    readonly dnsSocket: string,
  ) {
    this.#services = api.watch<Service>('services', (service, isGone) => (isGone ? this.#closeProxy(service) : this.#openProxy(service)));
    this.#dns = createHttpServer(({ url = '' }, response) => response.end(JSON.stringify(this.#resolveCached(url)))).listen(dnsSocket);
  }

  allocate(namespace: string): string {
    const reused = this.options.get(namespace)?.reusesAddresses ? this.#released.get(namespace)?.pop() : undefined;
    return reused ?? this.#newAddress();
  }

  release(namespace: string, ip: string): void {
    this.#released.set(namespace, [...(this.#released.get(namespace) ?? []), ip]);
  }

  /** Resolves the name of a service, or of a pod of a headless service, as a pod in `namespace` would. */
  resolve(namespace: string, host: string): readonly string[] {
    const names = ['', `.${namespace}.svc.cluster.local`, '.svc.cluster.local', '.cluster.local'].map((suffix) =>
      (host + suffix).replace(/\.$/, ''),
    );
    return [...this.#services.values()].flatMap((service) => {
      const { uid, name, namespace: own } = service.metadata;
      const domain = `${name}.${own}.svc.cluster.local`;
      if (service.spec.clusterIP !== 'None') return (names.includes(domain) && this.#proxies.get(uid)?.ip) || [];
      return this.#endpoints(service)
        .filter(({ spec }) => names.includes(domain) || (spec.subdomain === name && names.includes(`${spec.hostname}.${domain}`)))
        .map(({ status }) => status.podIP!);
    });
  }

  close(): void {
    this.#dns.close();
    for (const service of this.#services.values()) this.#closeProxy(service);
  }

  #newAddress(): string {
    const index = this.#allocated++;
    return `${this.#subnet}.${1 + Math.floor(index / 250)}.${1 + (index % 250)}`;
  }

  /** `path` is `/MACHINE/NAMESPACE/HOST`. */
  #resolveCached(path: string): readonly string[] {
    const cached = this.#dnsCache.get(path);
    if (cached !== undefined && Date.now() < cached.until) return cached.addresses;
    const [, , namespace = '', host = ''] = path.split('/');
    const addresses = this.resolve(namespace, host);
    this.#dnsCache.set(path, { until: Date.now() + (this.options.get(namespace)?.dnsCacheMs ?? 0), addresses });
    return addresses;
  }

  #endpoints({ metadata, spec }: Service): readonly Pod[] {
    return [...this.pods.values()].filter(
      (pod) =>
        pod.metadata.namespace === metadata.namespace &&
        Object.entries(spec.selector ?? {}).every(([key, value]) => pod.metadata.labels?.[key] === value) &&
        pod.status.podIP !== undefined &&
        !isFinished(pod) &&
        (spec.publishNotReadyAddresses || isReady(pod)),
    );
  }

  #openProxy(service: Service): void {
    const { metadata, spec } = service;
    if (this.#proxies.has(metadata.uid) || spec.clusterIP === 'None' || spec.selector === undefined) return;
    const ip = this.#newAddress();
    const servers = spec.ports.map(({ port, targetPort }) =>
      createServer({ noDelay: true }, (client) => this.#forward(client, service, targetPort)).listen(port, ip),
    );
    this.#proxies.set(metadata.uid, { ip, servers });
  }

  #closeProxy({ metadata }: Service): void {
    for (const server of this.#proxies.get(metadata.uid)?.servers ?? []) server.close();
    this.#proxies.delete(metadata.uid);
  }

  #forward(client: Socket, service: Service, port: string | number): void {
    const ready = this.#endpoints(service);
    if (ready.length === 0) {
      client.on('error', () => {}).resetAndDestroy();
      return;
    }
    const pod = ready[randomInt(ready.length)]!;
    const target = connect({ host: pod.status.podIP!, port: portOf(pod, port), noDelay: true });
    client.on('error', () => target.destroy()).pipe(target);
    target.on('error', () => client.destroy()).pipe(client);
  }
}
