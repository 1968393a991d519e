import type { Address } from '../../../../actor/address.js';
import type { ChecksumReport, ChecksumRequest, ChecksumsDurable, SnapshotSizeOrGone, SnapshotWindow } from '../../messages.js';
import type { SnapshotVeto } from '../catch-up/catch-up-request-handler.js';
import type { LearnerHooks } from '../learner-hooks.js';
import type { WriteVerifier } from './write-verifier.js';

/** Adapts write verification to peers that run a release without it. */
export interface PeerAdapter {
  /** Returns true if the window stands for a `ChecksumRequest`. */
  isRequest(window: SnapshotWindow): boolean;
  /** Returns true if the message rejects such a request. */
  onSnapshotSizeOrGone(message: SnapshotSizeOrGone, node: string): boolean;
  onReport(node: string): void;
}

/**
 * Connects a `WriteVerifier` to its learner. Each message may release results or a snapshot, so the learner proceeds after it. `verifier`
 * and `peers` are absent unless the state machine has `verification`.
 */
export class VerificationHandler implements SnapshotVeto {
  constructor(
    private readonly hooks: Pick<LearnerHooks, 'proceed' | 'reportChecksum'>,
    readonly verifier?: WriteVerifier,
    private readonly peers?: PeerAdapter,
  ) {}

  afterInstall(): void {
    this.verifier?.reset('verifiable');
    this.verifier?.start();
  }

  maySendSnapshotTo(node: string, next?: number): boolean {
    return this.verifier?.maySendSnapshotTo(node, next) ?? true;
  }

  interceptWindow(window: SnapshotWindow, sender: Address): boolean {
    const isRequest = this.peers?.isRequest(window) ?? false;
    if (isRequest) this.hooks.reportChecksum(sender);
    return isRequest;
  }

  onChecksumReport(report: ChecksumReport, { node }: Address): void {
    this.peers?.onReport(node);
    this.verifier?.onReport(report, node);
    this.hooks.proceed();
  }

  onChecksumRequest(_: ChecksumRequest, sender: Address): void {
    this.verifier?.onReportRequest(sender);
    this.hooks.proceed();
  }

  onChecksumsDurable({ end }: ChecksumsDurable): void {
    this.verifier?.onDurable(end);
    this.hooks.proceed();
  }

  onChecksumRetryTimer(): void {
    this.verifier?.onTimer();
    this.hooks.proceed();
  }

  onSnapshotSizeOrGone(message: SnapshotSizeOrGone, { node }: Address): void {
    if (this.peers?.onSnapshotSizeOrGone(message, node)) this.hooks.proceed();
  }

  /** An installed state can be verified only once it is in a durable snapshot. */
  afterCheckpoint(): void {
    if (this.verifier !== undefined) this.hooks.proceed();
  }
}
