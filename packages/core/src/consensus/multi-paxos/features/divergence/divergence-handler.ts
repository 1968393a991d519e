import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { DeterminismCheck } from '../../../../replication/divergence/determinism-check.js';
import { allDivergedMessage, divergenceError, resultsDivergedMessage } from '../../../../replication/divergence/divergence-report.js';
import { EXACT_FORMAT } from '../../../../replication/log/entry.js';
import type { Replica } from '../../../../replication/replica.js';
import type { Roster } from '../../members/roster.js';
import type { Contradicted, MultiPaxosMessage, SnapshotFragment } from '../../messages.js';
import type { RecentLog } from '../../parts.js';
import type { Repair } from '../../snapshots/repair.js';
import { PeerStateFetcher } from './peer-state-fetcher.js';
import { type MajorityVerdict, StateComparator } from './state-comparator.js';

/** Max time in ms to wait for the states of other nodes. */
const STATE_FETCH_TIMEOUT_MS = 2000;
/**
 * Poll interval in ms during an investigation. By the first poll, this node's earlier messages have been sent and the clocks have advanced.
 */
const POLL_INTERVAL_MS = 5;

/** A divergence under investigation. */
interface Investigation extends Contradicted {
  readonly since: number;
  /** The state comparison. Undefined if the states are too large, or no additional state machine can be created. */
  readonly compared: StateComparator | undefined;
  /** Creates a copy of this node's state as of the start of the investigation. */
  readonly copy: () => Replica | undefined;
  readonly repeat: (() => Replica) | undefined;
}

/**
 * Divergence handler of a learner. The majority's state decides which replica is correct, not its answers: an answer may contain a clock
 * reading although the state is right. If a majority agrees against this node, it stays silent until the verdict. It then continues, or
 * stops and reports where its state differs and the cause. If the state machine has `repair`, it starts a repair instead of stopping.
 */
export class DivergenceHandler {
  #investigation: Investigation | undefined;
  /** Set once it is certain that this node must stop. */
  #stops: { readonly repetition: DeterminismCheck | undefined } | undefined;
  /** The kinds of divergence already reported to the operator. */
  readonly #told = new Set<'answers' | 'states'>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<Roster, 'learners' | 'mayLead'>,
    private readonly replica: Replica,
    private readonly log: RecentLog,
    private readonly repair: Pick<Repair, 'diverged'>,
  ) {}

  /** Ends the investigation, because the state is being replaced. */
  cancel(): void {
    this.#investigation = undefined;
  }

  contradicted(message: Contradicted): void {
    if (message.most === 'hold the same') return this.#tell('answers', resultsDivergedMessage(this.#who(message), this.#where(message)));
    const { replica } = this;
    const isAlone = message.most !== 'differ';
    if (isAlone) replica.isInDoubt = true;
    if (this.#investigation !== undefined) {
      if (isAlone) this.#investigation = { ...this.#investigation, ...message };
      return;
    }
    const repeat = replica.isCopied ? replica.repeated() : undefined;
    const state = replica.isCopied && replica.another !== undefined ? Array.from(replica.asItIs(), (piece) => piece.slice()) : undefined;
    const copy = (): Replica | undefined => state && this.#copyOf(state);
    this.#investigation = { ...message, since: this.context.now(), compared: this.#compared(copy(), message.others), copy, repeat };
    this.#lookSoon();
  }

  /** Restores `state` into a new replica. Returns undefined if the state machine cannot read its own snapshot. */
  #copyOf(state: readonly Uint8Array[]): Replica | undefined {
    try {
      const copy = this.replica.another?.();
      copy?.restore(state);
      return copy;
    } catch {
      return undefined;
    }
  }

  #compared(own: Replica | undefined, others: readonly string[]): StateComparator | undefined {
    const { another } = this.replica;
    if (own === undefined || another === undefined) return undefined;
    const kind = this.replica.format >= EXACT_FORMAT ? 'stateToCompare' : 'snapshotRequest';
    const states = others.map((node) => new PeerStateFetcher(this.context, this.effects, node, another(), kind));
    const compared = new StateComparator(own, states, this.roster.learners.length, (slot) => this.log.entryAt(slot));
    compared.ask();
    return compared;
  }

  /** Handles a snapshot fragment that was not requested for catching up. */
  snapshotFragment(fragment: SnapshotFragment, node: string): void {
    this.#investigation?.compared?.received(fragment, node);
  }

  /** Advances the investigation. Called by a timer. Throws `ApplyError` if this node must stop. */
  look(): void {
    const found = this.#investigation;
    if (found === undefined) return;
    if (this.#stops !== undefined) return this.#stop(found, this.#stops.repetition);
    const { most, compared, since } = found;
    const holding = compared === undefined ? 'cannot be told' : compared.look();
    const isKnown = holding !== undefined || (most === 'hold another state' && compared?.found !== undefined);
    if (!isKnown && this.context.now() - since < STATE_FETCH_TIMEOUT_MS) {
      compared?.ask();
      return this.#lookSoon();
    }
    if (!this.#isWrong(found, holding)) return this.#goOn(found, holding);
    if (this.replica.repair !== undefined) {
      const majority = compared?.majority ?? found.others;
      return this.repair.diverged(`this node executed ${this.#where(found)} differently from ${majority.join(' and ')}`, majority);
    }
    this.replica.isInDoubt = true;
    const state = found.repeat && found.copy();
    this.#stops = { repetition: found.repeat && state && new DeterminismCheck(state, found.repeat) };
    this.#lookSoon();
  }

  /** Returns true if this node has diverged. If the states cannot be compared, the reported digests decide. */
  #isWrong({ most }: Investigation, holding: MajorityVerdict | undefined): boolean {
    if (holding === 'the same' || holding === 'no state in common') return false;
    // Below this format, other nodes may run a version whose snapshots do not preserve the whole state.
    return most !== 'differ' || (holding === 'another state' && this.replica.format >= EXACT_FORMAT);
  }

  #stop(found: Investigation, repetition: DeterminismCheck | undefined): never {
    throw divergenceError({
      where: this.#where(found),
      others: found.others,
      found: found.compared?.found,
      cause: repetition?.cause,
      queries: this.replica.queries,
    });
  }

  #goOn(found: Investigation, holding: MajorityVerdict | undefined): void {
    this.#investigation = undefined;
    const [who, where] = [this.#who(found), this.#where(found)];
    if (holding === 'the same') this.#tell('answers', resultsDivergedMessage(who, where));
    else this.#tell('states', allDivergedMessage(who, where, found.compared?.found?.path));
    for (const node of this.roster.mayLead) this.effects.send(this.context.address('leader', node), { kind: 'goesOn' });
    if (!this.replica.isInDoubt) return;
    this.replica.isInDoubt = false;
    this.effects.send(this.context.self, { kind: 'proceed' });
  }

  #who({ others }: Pick<Contradicted, 'others'>): string {
    return [this.context.self.node, ...others].sort().join(', ');
  }

  #where({ from, to }: Pick<Contradicted, 'from' | 'to'>): string {
    const what = this.log.describe(from, to);
    return `${from === to ? `slot ${from}` : `slots ${from} to ${to}`}${what === '' ? '' : ` (${what})`}`;
  }

  /** Reports each kind of divergence once, because later ones presumably have the same cause. */
  #tell(what: 'answers' | 'states', reason: string): void {
    if (this.#told.has(what)) return;
    this.#told.add(what);
    this.effects.notify({ event: 'replicas differ', reason });
    this.context.logger.error(reason);
  }

  #lookSoon(): void {
    this.effects.startTimer('doubt', POLL_INTERVAL_MS, { kind: 'doubtTimer' });
  }
}
