import type { Container } from 'inversify';
import type { NodeScheduler } from '../../actor/actor-scheduler.js';
import { AddressBook } from '../../actor/address.js';
import type { Logger } from '../../actor/logger.js';
import { monotonicScheduler } from '../../actor/monotonic-scheduler.js';
import { Tracer } from '../../actor/tracer.js';
import { SERVICE } from '../../api/service.js';
import { THREADS, type Threads } from '../../api/thread-port.js';
import { FrameRouter } from '../../cluster/network/frame-router.js';
import { MemoryReports } from '../../cluster/peers/memory-reports.js';
import { PeerTable } from '../../cluster/peers/peer-table.js';
import { tracingOf } from '../../deployment/load-deployment.js';
import { ConfigurationError } from '../../errors.js';
import { NodeMemory } from '../../memory/node-memory.js';
import { CertificateMonitor } from '../../operations/monitoring/certificate-monitor.js';
import { DiskMonitor } from '../../operations/monitoring/disk-monitor.js';
import { EventReporter } from '../../operations/monitoring/event-reporter.js';
import { MetricsRegistry } from '../../operations/monitoring/metrics-registry.js';
import type { Storage } from '../../storage/storage.js';
import type { ClusterSecret } from '../../text/cluster-secret.js';
import { SECRETS } from '../../transport/secrets-key.js';
import type { Transport } from '../../transport/transport.js';
import { ACTOR_DECORATOR } from '../../wiring/decorate-actors.js';
import {
  CERTIFICATES,
  LOGGER,
  MEMORY,
  METRICS,
  type NodeIdentity,
  SCHEDULER,
  STORAGE,
  SUSPENDED_TIME,
  type SuspendedTime,
  TRANSPORT,
  WALL_CLOCK,
  type WallClock,
} from '../../wiring/injection-tokens.js';
import { get, optional } from '../../wiring/resolve-dependencies.js';
import { BackgroundServices } from './background-services.js';
import { SuspendDetector } from './suspend-detector.js';

/**
 * The components that a node has for its whole lifetime, even before it knows its cluster: transport, storage, scheduler, logger and
 * others.
 */
export class NodeComponents {
  readonly transport: Transport;
  readonly storage: Storage;
  readonly scheduler: NodeScheduler;
  readonly wallClock: WallClock;
  readonly suspendedTime: SuspendedTime | undefined;
  readonly logger: Logger;
  readonly addresses: AddressBook;
  readonly counters: MetricsRegistry;
  readonly eventReporter: EventReporter;
  readonly diskMonitor: DiskMonitor;
  readonly tracer: Tracer;
  readonly traffic: FrameRouter;
  readonly services: BackgroundServices;
  readonly memory: NodeMemory;
  readonly memoryReports: MemoryReports;
  readonly peers: PeerTable = new PeerTable(() =>
    [...this.memoryReports.groups.values()].flatMap((group) => group.members()).map(({ node }) => node),
  );
  readonly certificates: CertificateMonitor;
  /** The secrets of the transport and of the other ports. */
  readonly secrets: readonly ClusterSecret[];
  /** The worker threads for groups; undefined if all groups run in this thread. */
  readonly threads: Threads | undefined;

  constructor({ self, topology }: NodeIdentity, container: Container) {
    const scheduler = get(container, SCHEDULER);
    this.transport = get(container, TRANSPORT);
    this.storage = get(container, STORAGE);
    this.scheduler = scheduler;
    this.wallClock = get(container, WALL_CLOCK);
    this.suspendedTime =
      optional(container, SUSPENDED_TIME) ??
      (scheduler === monotonicScheduler ? SuspendDetector.ofMachine(scheduler, this.wallClock) : undefined);
    this.logger = get(container, LOGGER);
    this.eventReporter = new EventReporter(this.logger);
    this.diskMonitor = new DiskMonitor(this.eventReporter);
    this.tracer = new Tracer(self, tracingOf(container), () => scheduler.now());
    this.counters = new MetricsRegistry(optional(container, METRICS));
    this.addresses = new AddressBook([...topology.nodes, self]);
    this.traffic = new FrameRouter(this.transport, scheduler, this.counters, this.eventReporter, this.tracer);
    this.services = new BackgroundServices(container.isBound(SERVICE) ? container.getAll(SERVICE) : []);
    const ports = container.isBound(SECRETS) ? container.getAll<() => readonly ClusterSecret[]>(SECRETS) : [];
    this.secrets = [...(this.transport[SECRETS] ?? []), ...ports.flatMap((secretsOf) => secretsOf())];
    this.memory = new NodeMemory(get(container, MEMORY), scheduler);
    this.memoryReports = new MemoryReports(self, this.memory, this.peers);
    const certificates = [
      ...(this.transport.certificates === undefined ? [] : [this.transport.certificates]),
      ...(container.isBound(CERTIFICATES) ? container.getAll(CERTIFICATES) : []),
    ];
    this.certificates = new CertificateMonitor(self, certificates, this.wallClock, this.eventReporter);
    const threads = optional(container, THREADS);
    if (threads !== undefined && threads.decorates !== true && container.isBound(ACTOR_DECORATOR))
      throw new ConfigurationError(
        'OVERLAPPING_PARTS',
        'decorate(…) as a part of the node does not apply to actors in worker threads. Pass it to each group instead',
      );
    this.threads = threads;
  }
}
