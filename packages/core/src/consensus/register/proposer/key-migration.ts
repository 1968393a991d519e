import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Codec } from '../../../replication/codec.js';
import { baseRoundOfPhase, jointPhaseOf } from '../../membership/config-phase.js';
import type { MigrateStateRequest } from '../../membership/dependent-groups.js';
import { voterKey } from '../../membership/joint-quorum.js';
import type { ConfigPhase, PhaseMembers } from '../../membership/phase-members.js';
import type { Closures } from '../client/calls.js';
import type { ListResponse, RegisterMessage, SurveyResponse } from '../messages.js';
import { Operation, reject } from '../operation.js';
import type { Task } from './task.js';

/** Max number of keys that are rewritten concurrently. */
const MAX_CONCURRENT_REWRITES = 32;

/** Timeout in ms for rewriting one key, after which other keys go first. */
const REWRITE_TIMEOUT_MS = 2000;

/** The operation that rewrites the current state unchanged. */
const REWRITE_UNCHANGED: Closures = { change: () => reject('kept'), query: () => undefined };

/** The proposer functions that the key migration needs. */
interface MigrationContext {
  /** Informs the proposer that ballots of this round exist. */
  heard(round: number): void;
  add(key: string, task: Task): void;
}

/** The progress of one old acceptor's key listing. */
interface ListingProgress {
  readonly voter: string;
  readonly list: number;
  /** Number of keys received so far. */
  readonly told: number;
  readonly all: number;
}

/** The state of the key migration for one membership change. */
class MigrationState {
  /** The acceptors that are ready for ballots of the new term. */
  readonly ready = new Set<string>();
  /** True once enough acceptors are ready, so that the earlier terms are being ended. */
  hasBegun = false;
  /** The listing progress of each old acceptor, by node. */
  readonly sources = new Map<string, ListingProgress>();
  /**
   * All keys that the old acceptors have listed. `left` holds the keys still to be rewritten, and `failed` the keys whose rewrite has just
   * failed.
   */
  readonly found = new Set<string>();
  readonly left = new Set<string>();
  readonly failed = new Set<string>();
  writing = 0;
  askedAt = Number.NEGATIVE_INFINITY;

  constructor(
    readonly term: ConfigPhase,
    readonly nonce: number,
  ) {}

  get missing(): readonly string[] {
    return this.term.electorate.nodes.filter((node) => !this.term.electorate.hasAnswered(node, this.ready));
  }

  /** The old acceptors that have listed all their keys. */
  get told(): ReadonlySet<string> {
    return new Set([...this.sources.values()].filter(({ told, all }) => told === all).map(({ voter }) => voter));
  }

  get written(): number {
    return this.found.size - this.left.size - this.failed.size - this.writing;
  }

  /** True if every key that may have a value chosen in an earlier term has been found and rewritten. */
  get isDone(): boolean {
    return this.written === this.found.size && this.term.before?.isPhase1(this.told) === true;
  }
}

/**
 * Key migration for reconfiguration: copies the states of all keys from the old acceptors, so that these may be shut down. Once the new
 * acceptors are ready, a phase-1 quorum of the old ones ends the earlier terms and lists its keys. Each key is then rewritten unchanged.
 * Another proposer may restart the migration at any time. (`RULES.md` §3.6)
 */
export class KeyMigration {
  #migrationState: MigrationState | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    private readonly members: PhaseMembers,
    private readonly retry: number,
    private readonly codec: Codec<unknown>,
    private readonly proposer: MigrationContext,
  ) {}

  /** Advances the migration, and reports its progress to the log's leader. */
  takeStates({ membership }: MigrateStateRequest, leader: Address): void {
    const { group } = this.context.self;
    this.effects.send(leader, { kind: 'statesTaken', group, era: membership.newest.era, waitsFor: this.#goOn() });
  }

  surveyed(node: string, { nonce, by }: SurveyResponse): void {
    const move = this.#migrationState;
    if (move === undefined || move.nonce !== nonce || move.hasBegun) return;
    const { term, ready } = move;
    ready.add(voterKey(node, by));
    if (!term.electorate.isPhase1(ready) || !term.voters.isPhase2(ready)) return;
    move.hasBegun = true;
    this.proposer.heard(baseRoundOfPhase(term.number));
    this.#ask(move);
  }

  listed(node: string, { nonce, list, from, keys, all, by }: ListResponse): void {
    const move = this.#migrationState;
    if (move === undefined || move.nonce !== nonce) return;
    const known = move.sources.get(node);
    // A different listing, possibly from another incarnation of the acceptor, starts at offset 0.
    const told = known?.list === list ? known.told : 0;
    if (from !== told) return;
    move.sources.set(node, { voter: voterKey(node, by), list, told: told + keys.length, all });
    for (const key of keys) {
      if (move.found.has(key)) continue;
      move.found.add(key);
      move.left.add(key);
    }
    if (told + keys.length < all) this.#askForKeys(move, node);
    this.#write(move);
  }

  /** Advances the migration. Returns a human-readable reason why it is incomplete; undefined if nothing is left to do. */
  #goOn(): string | undefined {
    const { newest, settled } = this.members.membership;
    if (settled.era >= newest.era) {
      this.#migrationState = undefined;
      return undefined;
    }
    const term = this.members.in(jointPhaseOf(newest.era));
    if (term === undefined) return 'it does not know the members yet';
    if (this.#migrationState?.term.number !== term.number) this.#migrationState = new MigrationState(term, this.context.random.uint32());
    const move = this.#migrationState;
    for (const key of move.failed) move.left.add(key);
    move.failed.clear();
    if (move.askedAt + this.retry <= this.context.now()) this.#ask(move);
    this.#write(move);
    if (move.isDone) return undefined;
    if (!move.hasBegun) return `waiting for ${move.missing.join(', ')}`;
    const most = Math.max(move.found.size, ...[...move.sources.values()].map(({ all }) => all));
    return `${move.written} of ${most} keys are taken over`;
  }

  #ask(move: MigrationState): void {
    const { term, nonce, hasBegun, told } = move;
    move.askedAt = this.context.now();
    if (hasBegun) {
      for (const node of term.before?.nodes ?? []) if (!term.before?.hasAnswered(node, told)) this.#askForKeys(move, node);
      return;
    }
    for (const node of move.missing)
      this.effects.send(this.context.address('acceptor', node), { kind: 'survey', nonce, term: term.number });
  }

  #askForKeys({ term, nonce, sources }: MigrationState, node: string): void {
    const { list = 0, told = 0 } = sources.get(node) ?? {};
    this.effects.send(this.context.address('acceptor', node), { kind: 'list', nonce, term: term.number, list, from: told });
  }

  #write(move: MigrationState): void {
    for (const key of move.left) {
      if (move.writing >= MAX_CONCURRENT_REWRITES) return;
      move.left.delete(key);
      move.writing++;
      this.proposer.add(key, {
        operation: new Operation(REWRITE_UNCHANGED, this.codec),
        deadline: this.context.now() + REWRITE_TIMEOUT_MS,
        unanimous: false,
        settle: ({ status }) => {
          move.writing--;
          // A rejected operation writes the state back unchanged. It does so at a ballot of this term, since the proposer knows that the
          // term has started.
          if (status !== 'rejected') move.failed.add(key);
          else if (move === this.#migrationState) this.#write(move);
        },
      });
    }
  }
}
