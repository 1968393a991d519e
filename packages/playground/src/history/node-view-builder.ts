import { formatBallot, type Step } from '@synod/core/consensus';
import type { Cell } from '@synod/core/internal/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { withCells } from './cell-ordering.js';
import type { CellView, Vote } from './cell-view.js';
import { isHigher, isLaterRound } from './formatted-ballots.js';

/** One line of status on a node's card in the live dashboard, such as `disk 12 ms`. */
export interface StatusLine {
  readonly text: string;
  readonly isWrong?: true;
}

/** The displayed state of a node. */
export interface NodeView {
  readonly node: string;
  readonly state: 'up' | 'down' | 'paused';
  /** The status text on the card of a node that is down, such as `✗ no response`. Set only if the cause is not a power loss. */
  readonly down?: string;
  /** When this state was recorded, such as `as of 12:00:00.000`. Set only in the traces of real nodes. */
  readonly asOf?: string;
  /** True if the node's disk was lost, so that it may not vote. */
  readonly isWiped: boolean;
  /**
   * Whether the node follows a leader, campaigns to become the leader (`stands`), or leads. The last two are shown with the node's ballot.
   */
  readonly leading: 'follows' | 'stands' | 'leads';
  readonly ballot: string;
  /** The label shown instead of "follower" for a node that does not lead, in protocols where that word does not fit. */
  readonly idle?: string;
  /** The word shown on a leader's card instead of "leads", if the protocol has its own word for that role. */
  readonly leads?: string;
  /** The node's promise: it will not vote at a lower ballot. */
  readonly promised: (Pick<Vote, 'ballot' | 'step'> & { readonly durable: boolean }) | undefined;
  readonly cells: readonly CellView[];
  /** The node has restored the effects of all slots below this one from a snapshot, instead of executing them. */
  readonly restoredBelow?: number | undefined;
  /**
   * The node's place in the cluster: a `member`, joining (`joins`), leaving (`leaves`), absent (`gone`), or a non-member that only sends
   * requests (`asks`).
   */
  readonly standing: MembershipStatus;
  /**
   * Status lines for the card of a real node in the live dashboard. They replace the individual votes, which such a node does not report.
   */
  readonly facts?: readonly StatusLine[];
}

export type MembershipStatus = 'member' | 'joins' | 'leaves' | 'gone' | 'asks';

/** A vote or promise that is not durable yet, and would be lost in a crash. */
interface Pending {
  /** A position in the node's write-ahead journal: this vote or promise is durable once all records before that position are on disk. */
  below: number;
  readonly settle: () => void;
}

/**
 * Derives the displayed state of one node from its trace. Votes and promises survive a crash if they were durable. Volatile knowledge is
 * lost, and is recovered from snapshots and peers.
 */
export class NodeViewBuilder {
  #view: NodeView;
  /** The durable state, which the view reverts to after a crash. */
  #durableState: Pick<NodeView, 'promised' | 'cells'> = { promised: undefined, cells: [] };
  #pending: Pending[] = [];
  /** The position after the last record that the node has appended to its write-ahead journal. */
  #position = 0;

  constructor(
    node: string,
    private readonly cellsIn: (event: TracedEvent) => readonly Cell[],
    { standing = 'member', idle, leads }: Partial<Pick<NodeView, 'standing' | 'idle' | 'leads'>> = {},
  ) {
    const initial = { state: 'down', isWiped: false, leading: 'follows', ballot: '', promised: undefined, cells: [] } as const;
    this.#view = { ...initial, node, standing, ...(idle !== undefined && { idle }), ...(leads !== undefined && { leads }) };
  }

  get view(): NodeView {
    return this.#view;
  }

  /** Applies one of the node's trace events to its displayed state. Returns true if that state has changed. */
  onEvent(event: TracedEvent): boolean {
    const before = this.#view;
    this.#apply(event);
    return this.#view !== before;
  }

  #apply(event: TracedEvent): void {
    const { ballot, next } = event as TracedEvent & { readonly ballot?: Step; readonly next?: Step };
    const formatted = ballot === undefined ? '' : formatBallot(ballot);
    switch (event.event) {
      case 'boot':
        return this.#set({ ...this.#durableState, state: 'up', leading: 'follows', ballot: '' });
      case 'crash':
      case 'failure':
        this.#pending = [];
        this.#position = 0;
        return this.#set({ ...this.#durableState, state: 'down', leading: 'follows', ballot: '', restoredBelow: undefined });
      case 'wipe':
        this.#durableState = { promised: undefined, cells: [] };
        return this.#set({ ...this.#durableState, isWiped: true });
      case 'pause':
        return this.#set({ state: 'paused' });
      case 'resume':
        return this.#view.state === 'paused' ? this.#set({ state: 'up' }) : undefined;
      case 'stand':
        return this.#set({ leading: 'stands', ballot: formatted });
      case 'lead':
        return this.#set({ leading: 'leads', ballot: formatted });
      case 'preempted':
      case 'steps down':
        return this.#set({ leading: 'follows', ballot: '' });
      case 'promise':
        return this.#promise(formatted, ballot?.step);
      case 'vote':
        // A vote implies a promise for its ballot, or in a register for the proposer's next one.
        if (ballot !== undefined) this.#raisePromise(next?.round ? next : ballot);
        return this.#vote(formatted, this.cellsIn(event), ballot?.step || undefined);
      case 'vote alone':
        this.#set({ isWiped: false });
        return this.#vote(formatted, this.cellsIn(event), ballot?.step || undefined);
      case 'speculate':
        return this.#updateCells(this.cellsIn(event), (cell) => ({ ...cell, isExecuted: true }));
      case 'take back':
        return this.#updateCells(this.cellsIn(event), ({ at }, text) => ({ at, takenBack: text }));
      case 'choose':
      case 'fastChoose':
        return this.#updateCells(this.cellsIn(event), (cell, text) => ({ ...cell, chosen: text }));
      case 'apply': {
        const { repeated, late, refused } = event as TracedEvent & Partial<Record<'repeated' | 'late' | 'refused', boolean>>;
        const effect = (repeated || late || refused) && { note: 'no effect' };
        return this.#updateCells(this.cellsIn(event), (cell, text) => ({ ...cell, chosen: text, isExecuted: true, ...effect }));
      }
      case 'snapshotted':
        // Only the snapshot that a node restores at its start has a state.
        return 'state' in event ? this.#restore(event) : undefined;
      case 'install':
        return this.#restore(event);
      case 'membership':
        return this.#setStanding((event as { readonly standing?: MembershipStatus }).standing as MembershipStatus);
      case 'persist':
        this.#position = Math.max(this.#position, Number((event as { readonly position?: number }).position) + 1);
        // A node may trace a vote or promise just before it persists the record for it. So treat those that have no journal position yet as
        // durable once the record just persisted is.
        for (const each of this.#pending) if (each.below === Number.POSITIVE_INFINITY) each.below = this.#position;
        return;
      case 'durable':
        return this.#onDurable(Number((event as { readonly below?: number }).below));
    }
  }

  /** Egalitarian Paxos has no slots, so its event has no `next`. */
  #restore({ next }: TracedEvent & { readonly next?: unknown }): void {
    if (typeof next === 'number' && next > 0) this.#set({ restoredBelow: next });
  }

  #setStanding(standing: MembershipStatus): void {
    if (standing !== this.#view.standing) this.#set({ standing });
  }

  /** A promise covers all steps of its ballot. With a Paxos rule removed, a node may vote below its promise, which then stays. */
  #raisePromise({ round, node }: Step): void {
    const ballot = formatBallot({ round, node });
    if (!isHigher(this.#view.promised?.ballot ?? '', ballot)) this.#promise(ballot);
  }

  #promise(ballot: string, step?: number): void {
    const { promised: before, leading, ballot: own, node } = this.#view;
    if (before?.ballot === ballot) return;
    // Display the new promise on the node's card. Also clear the card's "disk wiped" flag, since a node that promises may vote again.
    const name = { ballot, ...(step && { step }) };
    this.#set({ promised: { ...name, durable: false }, isWiped: false });
    // A leader or candidate that promises another node's higher ballot becomes a follower.
    if (leading !== 'follows' && !ballot.includes(`.${node}`) && isLaterRound(ballot, own)) this.#set({ leading: 'follows', ballot: '' });
    this.#whenDurable(() => {
      const promised = { ...name, durable: true };
      this.#durableState = { ...this.#durableState, promised };
      if (this.#view.promised?.ballot === ballot) this.#set({ promised });
    });
  }

  #vote(ballot: string, cells: readonly Cell[], step?: number): void {
    const voted =
      (durable: boolean) =>
      (cell: CellView, text: string): CellView => {
        const former = cell.vote !== undefined && cell.vote.ballot !== ballot ? cell.vote : cell.former;
        return { ...cell, vote: { ballot, text, durable, ...(step && { step }) }, ...(former && { former }) };
      };
    this.#updateCells(cells, voted(false));
    this.#whenDurable(() => {
      this.#durableState = { ...this.#durableState, cells: withChangedCells(this.#durableState.cells, cells, voted(true)) };
      const current = cells.filter(({ at }) => this.#view.cells.find((cell) => cell.at === at)?.vote?.ballot === ballot);
      this.#updateCells(current, voted(true));
    });
  }

  #whenDurable(onDurable: () => void): void {
    this.#pending.push({ below: Number.POSITIVE_INFINITY, settle: onDurable });
  }

  #onDurable(below: number): void {
    const done = this.#pending.filter(
      (each) => each.below <= below || (each.below === Number.POSITIVE_INFINITY && this.#position <= below),
    );
    this.#pending = this.#pending.filter((each) => !done.includes(each));
    for (const { settle: onDurable } of done) onDurable();
  }

  #updateCells(cells: readonly Cell[], change: (cell: CellView, text: string) => CellView): void {
    if (cells.length > 0) this.#set({ cells: withChangedCells(this.#view.cells, cells, change) });
  }

  #set(change: Partial<NodeView>): void {
    this.#view = { ...this.#view, ...change };
  }
}

const withChangedCells = (
  before: readonly CellView[],
  cells: readonly Cell[],
  change: (cell: CellView, text: string) => CellView,
): readonly CellView[] =>
  withCells(
    before,
    cells.map(({ at, text, note }) => ({ at, change: (cell) => ({ ...change(cell, text), ...(note !== undefined && { note }) }) })),
  );
