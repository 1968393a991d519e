import type { WitnessShortage } from '../../../status/diagnosis-codes.js';
import { Kind } from '../messages/kinds.js';
import type { Request } from '../messages.js';
import { isNodeAlive, lastHeartbeatOf } from '../shared/peer-liveness.js';
import { SHORTAGE_NOTICE_TTL_MS } from '../shared/report-intervals.js';
import type { Phase2Context } from './phase-2/phase-2-context.js';

const NOTICE_INTERVAL_MS = SHORTAGE_NOTICE_TTL_MS / 4;
/** Time in ms after its last request for which a client receives notices. It then reopens its session, which renews them. */
const CLIENT_TTL_MS = 60_000;
/** Time in ms for which a replica may be silent before a shortage begins, as during a garbage collection or a quick restart. */
const MAX_PAUSE_MS = 2_000;
/** Max bytes that are accepted during such a pause, and again during a shortage, as a multiple of `window.bytes`. */
const ALLOWANCE_WINDOWS = 2;
const NO_SHORTAGE: WitnessShortage = { witnesses: [], replicas: [] };

/**
 * Memory backpressure for witnesses, which keep the uncompacted log in memory. The leader refuses commands that add data only while a full
 * witness is needed for a quorum, and a silent replica blocks compaction. If the replicas all run, only further commands make their next
 * snapshots due, so a refusal would never end.
 *
 * Only a proposer knows that a command was never sent, and can fail it with a definite error. The leader therefore notifies the proposers.
 */
export class WitnessBackpressure {
  /** Defined while commands that add data are refused. */
  shortage: WitnessShortage | undefined;
  /** Whether its memory is full, for each acceptor that has acknowledged a heartbeat of this ballot. */
  readonly #isFull = new Map<string, boolean>();
  /** When each client sent its last request during the shortage. */
  readonly #clients = new Map<string, number>();
  #notifiedAt = Number.NEGATIVE_INFINITY;
  #allowanceBytes = 0;
  /** The size of the uncompacted log at which the current pause is no longer tolerated. */
  #pauseLimitBytes: number | undefined;

  /** `addsData` returns true if a batch contains a command that may grow the state. */
  constructor(
    private readonly leader: Pick<Phase2Context, 'context' | 'effects' | 'placement' | 'options' | 'truncation'>,
    private readonly addsData: (batch: Uint8Array) => boolean,
  ) {}

  recordMemory(acceptor: string, isFull = false): void {
    this.#isFull.set(acceptor, isFull);
  }

  isAnyFull(acceptors: Iterable<string>): boolean {
    for (const node of acceptors) if (this.#isFull.get(node)) return true;
    return false;
  }

  /** `alive` holds the acceptors that responded recently, and all of them during the first election timeout of a ballot. */
  onHeartbeat(alive: ReadonlySet<string>): void {
    const shortage = this.#findShortage((node) => alive.has(node) && this.#isFull.has(node));
    if (shortage === undefined) return this.end();
    const { context, options } = this.leader;
    const isNew = this.shortage === undefined;
    if (isNew && this.#isPause(shortage)) return;
    this.shortage = shortage;
    if (isNew) this.#allowanceBytes = ALLOWANCE_WINDOWS * options.window.bytes;
    if (isNew || context.now() - this.#notifiedAt >= NOTICE_INTERVAL_MS) this.#notifyAll();
  }

  #isPause({ replicas }: WitnessShortage): boolean {
    const { context, options, truncation } = this.leader;
    this.#pauseLimitBytes ??= truncation.bytes + ALLOWANCE_WINDOWS * options.window.bytes;
    const silenceMs = (node: string): number => context.now() - (lastHeartbeatOf(context, node)?.at ?? Number.NEGATIVE_INFINITY);
    return truncation.bytes < this.#pauseLimitBytes && replicas.some((node) => silenceMs(node) < MAX_PAUSE_MS);
  }

  #findShortage(hasReplied: (node: string) => boolean): WitnessShortage | undefined {
    const { context, placement } = this.leader;
    const { acceptors, learners, quorum, snapshots } = placement;
    const witnesses = acceptors.filter((node) => this.#isFull.get(node) && hasReplied(node) && !learners.includes(node));
    if (witnesses.length === 0) return undefined;
    if (quorum.isPhase2(new Set(acceptors.filter((node) => hasReplied(node) && !witnesses.includes(node))))) return undefined;
    const replicas = snapshots.learners.filter((node) => !isNodeAlive(context, node) && !hasReplied(node));
    return snapshots.learners.length - replicas.length < snapshots.needed ? { witnesses, replicas } : undefined;
  }

  /**
   * Call only during a shortage. Accepts a bounded allowance of batches that were sent before the notice arrived, because their callers
   * would otherwise wait for an unknown outcome. The bound holds back proposers of earlier releases, which ignore the notice.
   */
  acceptsRequest({ origin, seq, payload }: Request): boolean {
    const { context, placement } = this.leader;
    if (!placement.proposers.includes(origin)) this.#clients.set(origin, context.now());
    this.#notify(origin);
    if (seq === 0 || payload.length === 0 || !this.addsData(payload)) return true;
    if (this.#allowanceBytes <= 0) return false;
    this.#allowanceBytes -= payload.length;
    return true;
  }

  end(): void {
    this.#pauseLimitBytes = undefined;
    if (this.shortage === undefined) return;
    this.shortage = undefined;
    this.#notifyAll();
    this.#clients.clear();
  }

  #notifyAll(): void {
    this.#notifiedAt = this.leader.context.now();
    for (const [client, at] of this.#clients) if (this.#notifiedAt - at > CLIENT_TTL_MS) this.#clients.delete(client);
    for (const node of [...this.leader.placement.proposers, ...this.#clients.keys()]) this.#notify(node);
  }

  #notify(node: string): void {
    const { context, effects } = this.leader;
    effects.send(context.address('proposer', node), { kind: Kind.busy, session: 0, seq: 0, shortage: this.shortage ?? NO_SHORTAGE });
  }
}
