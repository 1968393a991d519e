import type { StoreMemory } from '../memory/store-memory.js';
import { withoutDigest } from '../store/deferred-hashing.js';
import type { DataSize } from '../store/memory/memory-limits.js';
import { memoryLimitCall } from '../store/peer-message.js';
import type { Backend } from './backend-interface.js';

/** Interval in ms between checks while the log lacks this node's limit. */
const RETRY_INTERVAL_MS = 250;
/** Interval in ms between checks while the recorded limits are current. Each check builds the node's status. */
const RECHECK_INTERVAL_MS = 3000;

/** Keeps this node's memory limit recorded in the log while it is a member with a replica, and drops the limits of former members. */
export class MemoryLimitRecorder {
  /** The recorded limits that the last submitted record corrects, so that a lagging replica does not cause it to be repeated. */
  #corrected: ReadonlyMap<string, DataSize> | undefined;

  constructor(
    private readonly backend: Pick<Backend, 'client' | 'group' | 'members' | 'status'>,
    private readonly memory: Pick<StoreMemory, 'dataLimit' | 'replica'>,
  ) {}

  /** Calls `recordIfChanged` periodically. Returns a function that stops the calls. */
  start(): () => void {
    const check = (): void => {
      timer = setTimeout(check, this.recordIfChanged() ? RECHECK_INTERVAL_MS : RETRY_INTERVAL_MS).unref();
    };
    let timer = setTimeout(check, RETRY_INTERVAL_MS).unref();
    return () => clearTimeout(timer);
  }

  /** Submits a record if one is needed and possible. Returns true if the recorded limits are current. */
  recordIfChanged(): boolean {
    const { backend, memory } = this;
    const recorded = memory.replica()?.memoryLimits.byNode;
    if (recorded === undefined || recorded === this.#corrected) return false;
    const { node, groups } = backend.status();
    const { leader, catchingUp } = groups[backend.group] ?? { roles: [] };
    if (leader === undefined || catchingUp !== undefined) return false;
    const replicas = withoutDigest(() => backend.members.list()).flatMap((member) => (member.roles.includes('learner') ? member.node : []));
    const [wanted, own] = [memory.dataLimit, recorded.get(node)];
    const isCurrent = own?.totalBytes === wanted.totalBytes && own.heapBytes === wanted.heapBytes;
    if (!replicas.includes(node)) return false;
    if (isCurrent && [...recorded.keys()].every((each) => replicas.includes(each))) return true;
    this.#corrected = recorded;
    backend.client.submit([memoryLimitCall(node, wanted, replicas)]).catch(() => {
      this.#corrected = undefined;
    });
    return false;
  }
}
