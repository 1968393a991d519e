import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Codec } from '../../../replication/codec.js';
import type { GroupMigrationRequest } from '../../membership/dependent-groups.js';
import type { ConfigPhase, InheritedMembership } from '../../membership/inherited-membership.js';
import { voterKey } from '../../membership/joint-quorum.js';
import { baseRoundOfPhase, jointPhaseOf } from '../../membership/reconfiguration-phase-numbering.js';
import type { Closures } from '../client/register-call.js';
import type { HighestRoundResponse, ListKeysResponse, RegisterMessage } from '../messages.js';
import { Operation, reject } from '../operation.js';
import type { Task } from './task.js';

const MAX_CONCURRENT_REWRITES = 32;

/**
 * Timeout in ms for copying one key to the new acceptors. A key that times out is retried later, so that it does not hold up the others.
 */
const REWRITE_TIMEOUT_MS = 2000;

/** The operation that rewrites the current state unchanged. */
const REWRITE_UNCHANGED: Closures = { change: () => reject('kept'), query: () => undefined };

interface MigrationContext {
  /** Passes a round that an acceptor reported to the proposer, so that the proposer's next ballots are higher. */
  observeRound(round: number): void;
  add(key: string, task: Task): void;
}

interface ListingProgress {
  readonly voter: string;
  readonly list: number;
  /** Number of keys received so far from this acceptor's listing, which is also the offset of the next page to request. */
  readonly received: number;
  readonly all: number;
}

/** The progress of copying all register keys from the old acceptors to the new ones, for one membership change. */
class MigrationState {
  /** The acceptors that have confirmed that they answer ballots of the new term (reconfiguration phase). */
  readonly ready = new Set<string>();
  /**
   * True once enough acceptors are ready for the new membership. From then on the old acceptors are asked to list their keys and to refuse
   * earlier ballots.
   */
  hasStarted = false;
  /** The listing progress of each old acceptor, by node. */
  readonly sources = new Map<string, ListingProgress>();
  readonly found = new Set<string>();
  readonly remaining = new Set<string>();
  /** The keys whose rewrite has just failed. They are retried when the migration next advances. */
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

  get fullyListed(): ReadonlySet<string> {
    return new Set([...this.sources.values()].filter(({ received, all }) => received === all).map(({ voter }) => voter));
  }

  get written(): number {
    return this.found.size - this.remaining.size - this.failed.size - this.writing;
  }

  /** True if every key that may have a value chosen under the previous membership has been found and rewritten. */
  get isDone(): boolean {
    return this.written === this.found.size && this.term.before?.isPhase1(this.fullyListed) === true;
  }
}

/**
 * Key migration for reconfiguration: copies the states of all keys from the old acceptors, so that these may be shut down. Once the new
 * acceptors are ready, a phase-1 quorum of the old ones stops answering ballots of the previous membership and lists its keys. Each key is
 * then rewritten unchanged. Another proposer may restart the migration at any time. (`RULES.md` §3.6)
 */
export class KeyMigration {
  #migrationState: MigrationState | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    private readonly members: InheritedMembership,
    private readonly retryMs: number,
    private readonly codec: Codec<unknown>,
    private readonly proposer: MigrationContext,
  ) {}

  /**
   * Handles a request to copy all keys to the new acceptors: continues the copying, and reports what remains to the requesting leader,
   * whose log decides the membership.
   */
  onMigrateRequest({ membership }: GroupMigrationRequest, leader: Address): void {
    const { group } = this.context.self;
    this.effects.send(leader, { kind: 'synod:groupMigrationResponse', group, era: membership.newest.era, waitsFor: this.#advance() });
  }

  onSurveyReply(node: string, { nonce, by }: HighestRoundResponse): void {
    const migration = this.#migrationState;
    if (migration === undefined || migration.nonce !== nonce || migration.hasStarted) return;
    const { term, ready } = migration;
    ready.add(voterKey(node, by));
    if (!term.electorate.isPhase1(ready) || !term.voters.isPhase2(ready)) return;
    migration.hasStarted = true;
    this.proposer.observeRound(baseRoundOfPhase(term.number));
    this.#sendRequests(migration);
  }

  onKeysListed(node: string, { nonce, list, from, keys, all, by }: ListKeysResponse): void {
    const migration = this.#migrationState;
    if (migration === undefined || migration.nonce !== nonce) return;
    const progress = migration.sources.get(node);
    // Accept only the next page of the acceptor's key listing. If the listing's id has changed, as after a restart, expect offset 0 again.
    const received = progress?.list === list ? progress.received : 0;
    if (from !== received) return;
    migration.sources.set(node, { voter: voterKey(node, by), list, received: received + keys.length, all });
    for (const key of keys) {
      if (migration.found.has(key)) continue;
      migration.found.add(key);
      migration.remaining.add(key);
    }
    if (received + keys.length < all) this.#askForKeys(migration, node);
    this.#rewriteKeys(migration);
  }

  /**
   * Continues copying keys to the new acceptors. Returns a human-readable description of what remains, or undefined if the copying is done.
   */
  #advance(): string | undefined {
    const { newest, settled } = this.members.membership;
    if (settled.era >= newest.era) {
      this.#migrationState = undefined;
      return undefined;
    }
    const term = this.members.in(jointPhaseOf(newest.era));
    if (term === undefined) return 'it does not know the members yet';
    if (this.#migrationState?.term.number !== term.number) this.#migrationState = new MigrationState(term, this.context.random.uint32());
    const migration = this.#migrationState;
    for (const key of migration.failed) migration.remaining.add(key);
    migration.failed.clear();
    if (migration.askedAt + this.retryMs <= this.context.now()) this.#sendRequests(migration);
    this.#rewriteKeys(migration);
    if (migration.isDone) return undefined;
    if (!migration.hasStarted) return `waiting for ${migration.missing.join(', ')}`;
    const total = Math.max(migration.found.size, ...[...migration.sources.values()].map(({ all }) => all));
    return `${migration.written} of ${total} keys are migrated`;
  }

  #sendRequests(migration: MigrationState): void {
    const { term, nonce, hasStarted, fullyListed } = migration;
    migration.askedAt = this.context.now();
    if (hasStarted) {
      for (const node of term.before?.nodes ?? []) if (!term.before?.hasAnswered(node, fullyListed)) this.#askForKeys(migration, node);
      return;
    }
    for (const node of migration.missing)
      this.effects.send(this.context.address('acceptor', node), { kind: 'survey', nonce, term: term.number });
  }

  #askForKeys({ term, nonce, sources }: MigrationState, node: string): void {
    const { list = 0, received = 0 } = sources.get(node) ?? {};
    this.effects.send(this.context.address('acceptor', node), { kind: 'list', nonce, term: term.number, list, from: received });
  }

  #rewriteKeys(migration: MigrationState): void {
    for (const key of migration.remaining) {
      if (migration.writing >= MAX_CONCURRENT_REWRITES) return;
      migration.remaining.delete(key);
      migration.writing++;
      this.proposer.add(key, {
        operation: new Operation(REWRITE_UNCHANGED, this.codec),
        deadline: this.context.now() + REWRITE_TIMEOUT_MS,
        unanimous: false,
        settle: ({ status }) => {
          migration.writing--;
          // The status 'rejected' means that the key was copied: the rewrite rejects on purpose, which writes the state back unchanged. The
          // new acceptors voted on that write, since this proposer already uses ballots of the new membership.
          if (status !== 'rejected') migration.failed.add(key);
          else if (migration === this.#migrationState) this.#rewriteKeys(migration);
        },
      });
    }
  }
}
