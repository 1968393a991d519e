import { recordsInitialState } from '../../../../replication/format-rules.js';
import type { Replica } from '../../../../replication/replica.js';
import type { SnapshotWriter } from '../snapshots/snapshot-writer.js';

/**
 * Requests a snapshot of a replicated value when it switches to a new version, when a log that does not record its initial state is
 * upgraded, or when its replicas stop running commands. Once that snapshot is durable, a restart needs neither the earlier versions, nor
 * `initial`, nor the earlier commands.
 */
export class SwitchSnapshotTrigger {
  #version: number;
  #recordsInitialState: boolean;
  #hasRequestedForDrafts = false;
  /** The slot after the last switch. */
  #switchedBelow = 0;

  constructor(
    private readonly replica: Replica,
    private readonly snapshots: Pick<SnapshotWriter, 'next' | 'request'>,
  ) {
    this.#version = replica.version;
    this.#recordsInitialState = recordsInitialState(replica.format);
  }

  /** Call after executing entries. */
  executed(): void {
    const { replica } = this;
    const { version, initial } = replica;
    const { chain } = replica;
    if (!chain.isActive && chain.head.next > this.snapshots.next && !this.#hasRequestedForDrafts) {
      this.#hasRequestedForDrafts = true;
      this.snapshots.request(replica.next);
    }
    const isRecorded = recordsInitialState(replica.format);
    if ((version === this.#version && isRecorded === this.#recordsInitialState) || initial.isIncomplete) return;
    const isUpgraded = isRecorded && !this.#recordsInitialState && initial.version === undefined;
    const hasSwitched = version > Math.max(this.#version, initial.version ?? 1);
    this.#version = version;
    this.#recordsInitialState = isRecorded;
    if (!(isUpgraded || hasSwitched) || !replica.isValue) return;
    this.#switchedBelow = replica.next;
    this.snapshots.request(replica.next);
  }

  /** True if this node can restart with only the newest version of its program. Undefined unless that is a value with earlier versions. */
  get canDeleteBefore(): boolean | undefined {
    const { replica } = this;
    if (replica.oldestVersion === replica.newestVersion || !replica.isValue) return undefined;
    // In an older format, a snapshot may consist of an earlier state and the calls since, including a migration.
    return this.#recordsInitialState && this.#version === replica.newestVersion && this.snapshots.next >= this.#switchedBelow;
  }
}
