import type { VersionSupported } from '../../messages.js';
import { type HeartbeatContext, lastHeartbeatOf } from '../../shared/peer-liveness.js';
import type { Placement } from '../../shared/role-placement.js';
import type { PeerTable } from '../peers/peer-table.js';

/**
 * Time in ms after which a learner's announcement of the state machine version that it supports expires. It is repeated within half that
 * time.
 */
const ANNOUNCEMENT_TTL_MS = 10_000;

/** Tracks which state machine versions the learners' programs support, while some support a version that is not active yet. */
export class VersionTracker {
  constructor(
    private readonly context: HeartbeatContext,
    private readonly membershipView: Pick<Placement, 'learners'>,
    private readonly peers: PeerTable,
  ) {}

  record(node: string, { version, waits }: Pick<VersionSupported, 'version' | 'waits'>): void {
    this.peers.of(node).program = { version, waits, at: this.context.now(), incarnation: this.#incarnationOf(node) };
  }

  /** The newest state machine version that every learner supports, according to their recent announcements. */
  get common(): number {
    return Math.min(...this.#supportedVersions);
  }

  /** True if the newest state machine version that each learner has announced is the same for all learners. */
  get allAgree(): boolean {
    return Math.max(...this.#supportedVersions) === this.common;
  }

  /** True if some learner's program requires an operator's approval before its new state machine version is activated. */
  get waitsForOperator(): boolean {
    return [...this.peers.all].some(([, { program }]) => program?.waits);
  }

  /** Returns the node's incarnation. A node that has restarted may run an older program. */
  #incarnationOf(node: string): number | undefined {
    return lastHeartbeatOf(this.context, node)?.incarnation;
  }

  get #supportedVersions(): readonly number[] {
    const since = this.context.now() - ANNOUNCEMENT_TTL_MS;
    return this.membershipView.learners.map((node) => {
      const { program } = this.peers.of(node);
      return program !== undefined && program.at >= since && program.incarnation === this.#incarnationOf(node) ? program.version : 1;
    });
  }
}
