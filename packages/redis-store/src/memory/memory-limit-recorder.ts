import type { Backend } from '../server/backend-interface.js';
import { withoutDigest } from '../store/deferred-hashing.js';
import { RULES_3_FORMAT } from '../store/log-format-versions.js';
import type { DataSize } from '../store/memory/memory-limits.js';
import { memoryLimitCall } from '../store/peer-message.js';
import type { StoreMemory } from './store-memory.js';

/** Interval in ms between calls of `MemoryLimitRecorder.recordIfChanged`. */
export const RECORD_INTERVAL_MS = 250;

/** Keeps this node's memory limit recorded in the log while it is a member with a replica, and drops the limits of former members. */
export class MemoryLimitRecorder {
  /** The recorded limits that the last submitted record corrects, so that a lagging replica does not cause it to be repeated. */
  #corrected: ReadonlyMap<string, DataSize> | undefined;

  constructor(
    private readonly backend: Pick<Backend, 'client' | 'group' | 'members' | 'status'>,
    private readonly memory: Pick<StoreMemory, 'dataLimit' | 'replica'>,
  ) {}

  recordIfChanged(): void {
    const { backend, memory } = this;
    const { node, groups } = backend.status();
    const { format = 1, leader, catchingUp } = groups[backend.group] ?? { roles: [] };
    const recorded = memory.replica()?.memoryLimits.byNode;
    if (recorded === undefined || recorded === this.#corrected) return;
    if (Number(format) < RULES_3_FORMAT || leader === undefined || catchingUp !== undefined) return;
    const replicas = withoutDigest(() => backend.members.list()).flatMap((member) => (member.roles.includes('learner') ? member.node : []));
    const [wanted, own] = [memory.dataLimit, recorded.get(node)];
    const isCurrent = own?.totalBytes === wanted.totalBytes && own.heapBytes === wanted.heapBytes;
    if (!replicas.includes(node) || (isCurrent && [...recorded.keys()].every((each) => replicas.includes(each)))) return;
    this.#corrected = recorded;
    backend.client.submit([memoryLimitCall(node, wanted, replicas)]).catch(() => {
      this.#corrected = undefined;
    });
  }
}
