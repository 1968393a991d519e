import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { Restoring } from '../../../replication/state-machine.js';
import type { Roster } from '../members/roster.js';
import type { FragmentKept, MultiPaxosMessage, SnapshotFragment, SnapshotSize } from '../messages.js';
import { Fetching } from './fetching.js';
import { Lateness } from './lateness.js';
import { Pace } from './pace.js';

/**
 * Gets a learner what it missed. It asks the other learners and then the acceptors, one after the other. They send the entries; a learner
 * that no longer has them offers a snapshot, which is fetched (`Fetching`). (`RULES.md` §4.2)
 */
export class CatchingUp {
  #asked = 0;
  #commit: number;
  /** The timer runs: the missing entries may still be on their way. */
  #waiting = false;
  /** How far it was when the timer was started, or others were asked. */
  #before: number;
  /** Who sent entries or a snapshot last: it has what comes next, which others may have forgotten. */
  #source: Address | undefined;
  /** How the state that this node had on disk was lost. */
  #lost: string | undefined;
  readonly #fetching: Fetching;
  readonly #lateness = new Lateness();
  readonly #pace = new Pace();

  /** `retry` in ms. `snapshotBytes`: of the log, between two snapshots. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<Roster, 'holders'>,
    private readonly retry: number,
    private readonly replica: Pick<Replica, 'next' | 'restoring'>,
    /** The first slot whose entry is not here: one that is may wait for what the log says later. */
    private readonly missing: () => number = () => replica.next,
    snapshotBytes = 0,
    /** The records that must survive when fetched fragments are released. */
    retained?: Iterable<Uint8Array>,
  ) {
    this.#fetching = new Fetching(context, effects, replica, retry, snapshotBytes, (ms) => this.#wait(ms), retained);
    this.#commit = replica.next;
    this.#before = replica.next;
  }

  /** Everything below it is chosen, so this is where catching up ends. */
  get commit(): number {
    return this.#commit;
  }

  /** Everything below `commit` is chosen. */
  learnCommit(commit: number): void {
    this.#commit = Math.max(this.#commit, commit);
    this.#look();
  }

  /** There is another leader, or the first one, which has chosen everything below `commit`. */
  hearLeader(commit: number): void {
    this.learnCommit(commit);
    this.#lateness.hearLeader(commit, this.replica.next, this.context.now());
  }

  /** Call it after executing, so that the time at which the learner caught up is known. */
  executed(): void {
    this.#lateness.look(this.#commit, this.replica.next, this.context.now());
  }

  lostState(how: string): void {
    this.#lost = how;
  }

  get behind(): number {
    return Math.max(0, this.#commit - this.replica.next);
  }

  get hasFragmentsOnDisk(): boolean {
    return this.#fetching.hasFragmentsOnDisk;
  }

  /** Fragments received, of all states. */
  get fetched(): number {
    return this.#fetching.fetched;
  }

  /** What this learner is about to fetch before it is as far as the others, in words; undefined if it keeps up with them. */
  get lacks(): string | undefined {
    this.#look();
    if (this.#fetching.isUnderWay) return this.#fetching.lacks;
    if (this.#lost !== undefined && this.replica.next === 0)
      return `${this.#lost}, and no other node has offered the state yet. If none has it, put it back and start that node again, or restore a backup`;
    if (!this.#lateness.isBehind(this.context.now())) return undefined;
    if (!this.#lateness.isLagging) return 'it has just reached the end of the log as far as it knows, and must keep up for a moment';
    const time = this.#pace.untilNone(this.behind, this.context.now());
    return `it lacks ${this.behind} slots of the log${time ? `, which takes ${time}` : ''}`;
  }

  #look(): void {
    const now = this.context.now();
    this.#lateness.look(this.#commit, this.replica.next, now);
    if (this.#lateness.isLagging && !this.#fetching.isUnderWay) this.#pace.look(this.behind, now);
    else this.#pace.forget();
  }

  /** Asks after a while: usually the missing entries come by themselves. */
  askSoon(): void {
    if (this.#waiting || this.behind === 0) return;
    this.#wait(this.retry / 6);
  }

  /** `source` has sent what was asked for, and is asked for more. */
  goOn(source: Address): void {
    this.#source = source;
    this.ask(source);
    this.#wait(this.retry);
  }

  /** `source` has what will be missing. */
  askFirst(source: Address): void {
    this.#source ??= source;
  }

  askNext(): void {
    const others = (role: string, nodes: readonly string[]): readonly Address[] =>
      nodes.filter((node) => node !== this.context.self.node).map((node) => this.context.address(role, node));
    const { learners, acceptors } = this.roster.holders;
    const peers = [...others('learner', learners), ...others('acceptor', acceptors)];
    const peer = peers[this.#asked++ % peers.length];
    if (peer !== undefined) this.ask(peer);
    else if (acceptors.includes(this.context.self.node)) this.ask(this.context.address('acceptor'));
  }

  ask(peer: Address): void {
    this.#before = this.replica.next;
    this.effects.send(peer, { kind: 'catchUp', next: this.missing() });
  }

  /** By timer: the answer did not come, or was not enough. */
  askAgain(): void {
    this.#waiting = false;
    // A donor that has fallen silent is given up for another.
    if (this.#fetching.isUnderWay && this.#fetching.askAgain()) return;
    const source = this.#source;
    this.#source = undefined;
    if (this.behind === 0) return;
    // Entries come, from the acceptor of this node after a restart: others may have forgotten them, and would offer the whole state.
    if (source === undefined && this.replica.next > this.#before) return this.askSoon();
    this.#lateness.fallBehind(this.#commit, this.context.now());
    if (source === undefined) {
      this.askNext();
      return this.askSoon();
    }
    // Once more, and then the others.
    this.ask(source);
    this.#wait(this.retry);
  }

  /** A learner has a snapshot of everything below `next`. */
  offered(next: number, { node }: Address): void {
    if (next <= this.replica.next || this.#fetching.isUnderWay) return;
    if (this.#source !== undefined && this.#source.node !== node) return;
    if (this.#source === undefined && this.replica.next > this.#before) return this.askSoon();
    this.effects.notify({ event: 'snapshot transfer', from: node, next });
    this.#fetching.begin(node);
  }

  /** Goes on with the state that an earlier life was fetching. Returns it if all of it is here. */
  resume(): { readonly state: Restoring; readonly donor: string } | undefined {
    return this.#fetching.resume();
  }

  /** The state that the snapshot holds, if this was the last fragment of it. */
  received(fragment: SnapshotFragment, { node }: Address): Restoring | undefined {
    const state = this.#fetching.received(fragment, node);
    if (state === undefined) return undefined;
    this.#waiting = false;
    this.effects.stopTimer('catchUp');
    return state;
  }

  fragmentKept(message: FragmentKept): void {
    this.#fetching.kept(message);
  }

  snapshotSize(message: SnapshotSize, { node }: Address): void {
    if (!this.#fetching.isGone(message, node)) return;
    this.#waiting = false;
    this.askSoon();
  }

  /** The state of this learner is in a durable snapshot, or further than what was fetched. */
  saved(): void {
    if (!this.#fetching.isUnderWay) this.#fetching.drop();
  }

  #wait(ms: number): void {
    this.#waiting = true;
    this.#before = this.replica.next;
    this.effects.startTimer('catchUp', ms, { kind: 'catchUpTimer' });
  }
}
