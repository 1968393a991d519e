import { formatSlots } from '../../../../replication/divergence/divergence-report.js';
import { type Entry, EntryType } from '../../../../replication/log/entry.js';
import type { DisputeStatus } from '../../../../status/replica-health.js';
import type { DisputeEvidence, WriteRefusal } from '../../messages/confirmation.js';
import { Kind } from '../../messages/kinds.js';
import type { RecentLog } from '../recent-log.js';
import type { LocalVoter } from './local-voter.js';

/** Time in ms for which the status shows a dispute after the last difference. */
const DISPUTE_TTL_MS = 600_000;
/** Number of ties after which a command is refused. Each must follow the previous one within `TIE_TTL_MS`. */
const MAX_TIES = 3;
const TIE_TTL_MS = 60_000;
/** Time in ms after which a refused command is tried again, because its program may have been corrected. */
const COMMAND_REFUSAL_MS = 10_000;
/** Time in ms for which proposers refuse all commands, unless the notice is renewed. */
const BLOCKED_REFUSAL_MS = 1000;
/** Max number of slots that are searched for the disputed command. */
const MAX_SEARCHED_SLOTS = 64;
/** Max number of clients that get the notices, besides the members. */
const MAX_NOTIFIED_CLIENTS = 1024;

type Runtime = Pick<DisputeEvidence, 'nodeVersion' | 'timeZone'>;

const localRuntime = (): Runtime => ({
  nodeVersion: (globalThis as { readonly process?: { readonly version?: string } }).process?.version ?? 'unknown',
  timeZone: new Intl.DateTimeFormat().resolvedOptions().timeZone ?? 'unknown',
});

interface Dispute {
  /** The replicas differ in one of the slots from `from` to `to`. */
  readonly from: number;
  readonly to: number;
  readonly command: string | undefined;
  readonly rivals: readonly string[];
  readonly at: number;
}

/** Explains a difference between replicas to the operator, and has the proposers refuse the commands that cannot be confirmed. */
export class DisputeReporter {
  /** See `DisputeEvidence`. */
  readonly startedAt: number;
  #dispute: Dispute | undefined;
  #runtime: Runtime | undefined;
  /** The replicas that are down and needed to decide. */
  #missing: readonly string[] = [];
  /** The recent ties, by command name. */
  readonly #ties = new Map<string, { readonly count: number; readonly slot: number; readonly at: number }>();
  /** The nodes whose requests were executed during the dispute, least recent first. */
  readonly #origins = new Set<string>();

  constructor(
    private readonly voter: LocalVoter,
    private readonly log: RecentLog,
  ) {
    this.startedAt = Math.max(0, Math.floor(voter.healthContext.context.wallClock()));
  }

  get #recent(): Dispute | undefined {
    if (this.#dispute !== undefined && this.#now > this.#dispute.at + DISPUTE_TTL_MS && this.#missing.length === 0) {
      this.#dispute = undefined;
      this.#origins.clear();
    }
    return this.#dispute;
  }

  get #now(): number {
    return this.voter.healthContext.context.now();
  }

  get evidence(): DisputeEvidence {
    return { ...(this.#runtime ??= localRuntime()), startedAt: this.startedAt, commands: this.#commandDigests };
  }

  /** The unsigned digests after each command of the first unconfirmed slot. */
  get #commandDigests(): readonly number[] {
    return this.voter.chain.unconfirmed[0]?.commands?.map((digest) => digest >>> 0) ?? [];
  }

  /** Records that `rivals` have another checksum at position `end`. */
  onDifference(rivals: readonly string[], end: number): void {
    const { chain, peers, healthContext } = this.voter;
    const agreedEnd = Math.max(chain.confirmed.next, ...rivals.map((node) => peers.get(node)?.agreedEnd ?? 0));
    const suspects = chain.unconfirmed.filter(({ next }) => next > agreedEnd && next <= end).map(({ next }) => next - 1);
    const [from = end - 1, to = from] = [suspects[0], suspects.at(-1)];
    const known = this.#recent;
    // A rival's claim is often far beyond the slot that its votes have already revealed.
    const isNarrower = known !== undefined && known.from >= from && known.to <= to;
    const command = this.#commandIn(suspects, rivals) ?? (isNarrower ? known.command : undefined);
    const all = [...new Set([...rivals, ...(isNarrower ? known.rivals : [])])].sort();
    this.#dispute = { from: isNarrower ? known.from : from, to: isNarrower ? known.to : to, command, rivals: all, at: this.#now };
    if (known === undefined && rivals.length > 0)
      healthContext.context.logger.warn(
        `${this.difference}. No caller has seen these writes. The replicas that have no majority will copy another's state`,
      );
  }

  /** Returns the name of the command that differs, if the slots hold only one name, or the digests of single commands reveal it. */
  #commandIn(slots: readonly number[], rivals: readonly string[]): string | undefined {
    const { chain, peers, healthContext } = this.voter;
    if (slots.length > MAX_SEARCHED_SLOTS) return undefined;
    const names = slots.flatMap((slot) => {
      const entry = this.log.entryAt(slot);
      return entry?.type === EntryType.Batch ? healthContext.replica.commandNames(entry.payload) : [undefined];
    });
    if (new Set(names).size === 1) return names[0];
    const [first] = chain.unconfirmed;
    if (slots.length !== 1 || first === undefined || first.next - 1 !== slots[0]) return undefined;
    const theirs = rivals.flatMap((node) => {
      const { evidence, votes = [] } = peers.get(node)?.report ?? {};
      return evidence?.commands.length === names.length && votes[0]?.next === first.next ? [evidence.commands] : [];
    });
    return names[this.#commandDigests.findIndex((digest, i) => theirs.some((digests) => digests[i] !== digest))];
  }

  /** A sentence about the last difference, without its full stop. */
  get difference(): string {
    const { from = 0, to = 0, command, rivals = [] } = this.#dispute ?? {};
    const where = formatSlots(from, to, command ?? this.log.describe(from, to));
    return `this node executed ${where} differently from ${rivals.join(' and ') || 'before its restart'}`;
  }

  /** Counts a tie against the command that has caused it. Repeated calls for one tie count once. */
  onTie(): void {
    const { electorates, peers, healthContext } = this.voter;
    const rivals = electorates.current.replicas.filter((node) => peers.differs(node));
    if (rivals.length === 0) return;
    this.onDifference(rivals, Math.min(...rivals.map((node) => peers.get(node)?.differsAt ?? 0)));
    const { command, to: slot, at } = this.#dispute as Dispute;
    for (const [name, tie] of this.#ties) if (at > tie.at + TIE_TTL_MS) this.#ties.delete(name);
    const last = this.#ties.get(command ?? '');
    if (command === undefined || (last !== undefined && last.slot >= (this.#dispute as Dispute).from)) return;
    const count = (last?.count ?? 0) + 1;
    this.#ties.set(command, { count, slot, at });
    if (count === MAX_TIES) healthContext.reportDifference(commandRefusalReason(command));
    if (count >= MAX_TIES) this.#notifyAll();
  }

  /** Call periodically with the replicas that are down and needed to decide. */
  setMissing(missing: readonly string[]): void {
    const [wasBlocked, isBlocked] = [this.#missing.length > 0, missing.length > 0];
    this.#missing = missing;
    if (isBlocked && this.#dispute === undefined) this.onDifference([], this.voter.record.vote.next || 1);
    if (isBlocked && !wasBlocked) this.voter.healthContext.reportDifference(this.blockedReason as string);
    if (isBlocked) this.#notifyAll();
    else if (wasBlocked) this.#notifyAll([{ kind: Kind.writeRefusal, command: undefined, reason: '', ms: 0 }]);
  }

  get blockedReason(): string | undefined {
    if (this.#missing.length === 0) return undefined;
    const nodes = this.#missing.join(' and ');
    return `the replicas have made different writes, and cannot decide between them without ${nodes}, so new commands are refused. Start ${nodes}. If that is impossible, run "synod repair --from NODE" with a node that has all acknowledged writes, or restore the cluster if none has`;
  }

  /** Call before replying to a request, so that a new client receives a refusal before it sends a command. */
  onRequestFrom(origin: string): void {
    if (this.#recent === undefined) return;
    this.#origins.delete(origin);
    this.#origins.add(origin);
    for (const oldest of this.#origins) if (this.#origins.size <= MAX_NOTIFIED_CLIENTS || !this.#origins.delete(oldest)) break;
    this.#notify(origin, this.#refusals);
  }

  get #refusals(): readonly WriteRefusal[] {
    const { blockedReason } = this;
    const kind = Kind.writeRefusal;
    const refusals: WriteRefusal[] = blockedReason ? [{ kind, command: undefined, reason: blockedReason, ms: BLOCKED_REFUSAL_MS }] : [];
    for (const [command, { count, at }] of this.#ties) {
      const ms = Math.ceil(at + COMMAND_REFUSAL_MS - this.#now);
      if (count >= MAX_TIES && ms > 0) refusals.push({ kind, command, reason: commandRefusalReason(command), ms });
    }
    return refusals;
  }

  #notifyAll(refusals = this.#refusals): void {
    const { healthContext, chain } = this.voter;
    for (const { next } of chain.unconfirmed.slice(0, MAX_SEARCHED_SLOTS)) {
      const { origin }: Partial<Entry> = this.log.entryAt(next - 1) ?? {};
      if (origin && this.#origins.size < MAX_NOTIFIED_CLIENTS) this.#origins.add(origin);
    }
    for (const node of new Set([...healthContext.membershipView.proposers, ...this.#origins])) this.#notify(node, refusals);
  }

  #notify(node: string, refusals: readonly WriteRefusal[]): void {
    const { context, effects } = this.voter.healthContext;
    for (const refusal of refusals) effects.send(context.address('proposer', node), refusal);
  }

  /** `isOpen` is true while the difference is undecided, or this replica has not copied the outcome. */
  status(isOpen: boolean): DisputeStatus | undefined {
    const dispute = this.#recent;
    if (dispute === undefined) return undefined;
    const { electorates, healthContext, peers } = this.voter;
    const refused = this.#refusals.find(({ command }) => command !== undefined)?.command;
    const command = refused ?? dispute.command;
    const replicas = electorates.current.learners.flatMap((node) => {
      const runtime = node === healthContext.self ? (this.#runtime ??= localRuntime()) : peers.get(node)?.evidence;
      return runtime
        ? [{ node, agrees: !dispute.rivals.includes(node), nodeVersion: runtime.nodeVersion, timeZone: runtime.timeZone }]
        : [];
    });
    const state = this.#missing.length > 0 ? 'blocked' : refused !== undefined ? 'refusing' : isOpen ? 'open' : 'resolved';
    return { state, slot: dispute.from, ...(command !== undefined && { command }), missing: this.#missing, replicas };
  }
}

const commandRefusalReason = (command: string): string =>
  `the command ${command} has repeatedly made different writes on every replica, so it is refused for ${COMMAND_REFUSAL_MS / 1000} s. Let it depend only on the value and its argument, and not on variables outside them, files or the environment`;
