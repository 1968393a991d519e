import { impliesCapability } from '../../../../replication/peer-capabilities.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage, SnapshotSizeOrGone, SnapshotWindow } from '../../messages.js';
import type { HealthContext } from '../health/health-context.js';
import type { PeerAdapter } from '../verification/verification-handler.js';

/**
 * The request for a `ChecksumReport` below log format 10. Releases without verification drop unknown messages, which would look like a node
 * that is down. It is therefore a message that they know: an empty flow-control window of no snapshot transfer, which they reject with
 * `SnapshotSizeOrGone`.
 */
const LEGACY_REQUEST: SnapshotWindow = { kind: Kind.snapshotWindow, transfer: 0, from: 1, end: 0 };

/** Adapts write verification to the peers of older releases. */
export class ChecksumExchange implements PeerAdapter {
  /** The learners that run a release without verification. */
  readonly #unverifying = new Set<string>();

  constructor(private readonly healthContext: HealthContext) {}

  get request(): MultiPaxosMessage {
    return impliesCapability(this.healthContext.replica.format, 'checksumRequests') ? { kind: Kind.checksumRequest } : LEGACY_REQUEST;
  }

  /** True while a member runs a release without verification, which may answer callers by itself. */
  get cannotVerify(): boolean {
    return this.#unverifying.size > 0 && this.healthContext.peers.some((node) => this.#unverifying.has(node));
  }

  isRequest({ transfer, end }: SnapshotWindow): boolean {
    return transfer === 0 && end === 0;
  }

  onSnapshotSizeOrGone({ transfer, bytes }: SnapshotSizeOrGone, node: string): boolean {
    if (transfer !== 0 || bytes !== 0) return false;
    this.#unverifying.add(node);
    return true;
  }

  onReport(node: string): void {
    this.#unverifying.delete(node);
  }
}
