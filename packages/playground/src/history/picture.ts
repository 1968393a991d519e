import { formatBallot, type Step } from '@synod/core/consensus';
import type { Cell } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { isHigher, isLaterRound } from './ballots.js';
import type { CellView, Vote } from './cell-view.js';
import { withCells } from './cells.js';

/** A line of status about a running node, such as `disk 12 ms`. */
export interface Fact {
  readonly text: string;
  readonly isWrong?: true;
}

/** The displayed state of a node. */
export interface NodeView {
  readonly node: string;
  readonly state: 'up' | 'down' | 'paused';
  /** The label for a node that is down for a reason other than power loss. */
  readonly down?: string;
  /** True if the node's disk was lost, so that it may not vote. */
  readonly isWiped: boolean;
  /** The node's leadership state. `leads` and `stands` (campaigns) are shown with the ballot. */
  readonly leading: 'follows' | 'stands' | 'leads';
  readonly ballot: string;
  /** The label for a node that does not lead, if "follows" does not fit the protocol. */
  readonly idle?: string;
  /** The label for the state `leads`, if the protocol has its own word for it. */
  readonly leads?: string;
  /** The node's promise: it will not vote at a lower ballot. */
  readonly promised: (Pick<Vote, 'ballot' | 'step'> & { readonly durable: boolean }) | undefined;
  readonly cells: readonly CellView[];
  /**
   * The node's membership state: a member, joining or leaving. `gone` means that the node is absent, and `asks` that it only sends requests
   * and is never a member.
   */
  readonly standing: Standing;
  /** The status that a live node reports. Its individual votes are not visible, so these lines are shown instead. */
  readonly facts?: readonly Fact[];
}

export type Standing = 'member' | 'joins' | 'leaves' | 'gone' | 'asks';

/** A vote or promise that is not durable yet, and would be lost in a crash. */
interface Pending {
  /** The change is durable once all journal records below this position are. */
  below: number;
  readonly settle: () => void;
}

/**
 * Derives the displayed state of one node from its trace. Votes and promises survive a crash if they were durable. Volatile knowledge is
 * lost, and is recovered from snapshots and peers.
 */
export class NodePicture {
  #view: NodeView;
  /** The durable state, which the view reverts to after a crash. */
  #kept: Pick<NodeView, 'promised' | 'cells'> = { promised: undefined, cells: [] };
  #pending: Pending[] = [];
  /** The position after the last record appended to the journal. */
  #position = 0;

  constructor(
    node: string,
    private readonly cellsIn: (event: TracedEvent) => readonly Cell[],
    { standing = 'member', idle, leads }: Partial<Pick<NodeView, 'standing' | 'idle' | 'leads'>> = {},
  ) {
    const nothing = { state: 'down', isWiped: false, leading: 'follows', ballot: '', promised: undefined, cells: [] } as const;
    this.#view = { ...nothing, node, standing, ...(idle !== undefined && { idle }), ...(leads !== undefined && { leads }) };
  }

  get view(): NodeView {
    return this.#view;
  }

  /** Processes a trace event. Returns true if the view has changed. */
  tell(event: TracedEvent): boolean {
    const before = this.#view;
    this.#take(event);
    return this.#view !== before;
  }

  #take(event: TracedEvent): void {
    const { ballot } = event as TracedEvent & { readonly ballot?: Step };
    const told = ballot === undefined ? '' : formatBallot(ballot);
    switch (event.event) {
      case 'boot':
        return this.#set({ ...this.#kept, state: 'up', leading: 'follows', ballot: '' });
      case 'crash':
      case 'failure':
        this.#pending = [];
        this.#position = 0;
        return this.#set({ ...this.#kept, state: 'down', leading: 'follows', ballot: '' });
      case 'wipe':
        this.#kept = { promised: undefined, cells: [] };
        return this.#set({ ...this.#kept, isWiped: true });
      case 'pause':
        return this.#set({ state: 'paused' });
      case 'resume':
        return this.#view.state === 'paused' ? this.#set({ state: 'up' }) : undefined;
      case 'stand':
        return this.#set({ leading: 'stands', ballot: told });
      case 'lead':
        return this.#set({ leading: 'leads', ballot: told });
      case 'preempted':
      case 'steps down':
        return this.#set({ leading: 'follows', ballot: '' });
      case 'promise':
        return this.#promise(told, ballot?.step);
      case 'vote':
        // A node with a rule removed may vote below its promise.
        if (!isHigher(this.#view.promised?.ballot ?? '', told)) this.#promise(told, ballot?.step);
        return this.#vote(told, this.cellsIn(event), ballot?.step || undefined);
      case 'vote alone':
        this.#set({ isWiped: false });
        return this.#vote(told, this.cellsIn(event), ballot?.step || undefined);
      case 'speculate':
        return this.#cells(this.cellsIn(event), (cell) => ({ ...cell, isExecuted: true }));
      case 'take back':
        return this.#cells(this.cellsIn(event), ({ at }, text) => ({ at, takenBack: text }));
      case 'choose':
      case 'fastChoose':
        return this.#cells(this.cellsIn(event), (cell, text) => ({ ...cell, chosen: text }));
      case 'apply':
        return this.#cells(this.cellsIn(event), (cell, text) => ({ ...cell, chosen: text, isExecuted: true }));
      case 'membership':
        return this.#stand((event as { readonly standing?: Standing }).standing as Standing);
      case 'persist':
        this.#position = Math.max(this.#position, Number((event as { readonly position?: number }).position) + 1);
        // A role may trace a change just before it persists the record, so the position is assigned here.
        for (const each of this.#pending) if (each.below === Number.POSITIVE_INFINITY) each.below = this.#position;
        return;
      case 'durable':
        return this.#durable(Number((event as { readonly below?: number }).below));
    }
  }

  #stand(standing: Standing): void {
    if (standing !== this.#view.standing) this.#set({ standing });
  }

  #promise(ballot: string, step?: number): void {
    const { promised: before, leading, ballot: own, node } = this.#view;
    if (before?.ballot === ballot) return;
    // A node that promises is eligible to vote, even if it was wiped before.
    const name = { ballot, ...(step && { step }) };
    this.#set({ promised: { ...name, durable: false }, isWiped: false });
    // Promising another node's higher ballot ends this node's own.
    if (leading !== 'follows' && !ballot.includes(`.${node}`) && isLaterRound(ballot, own)) this.#set({ leading: 'follows', ballot: '' });
    this.#later(() => {
      const promised = { ...name, durable: true };
      this.#kept = { ...this.#kept, promised };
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
    this.#cells(cells, voted(false));
    this.#later(() => {
      this.#kept = { ...this.#kept, cells: changed(this.#kept.cells, cells, voted(true)) };
      const still = cells.filter(({ at }) => this.#view.cells.find((cell) => cell.at === at)?.vote?.ballot === ballot);
      this.#cells(still, voted(true));
    });
  }

  #later(settle: () => void): void {
    this.#pending.push({ below: Number.POSITIVE_INFINITY, settle });
  }

  #durable(below: number): void {
    const done = this.#pending.filter(
      (each) => each.below <= below || (each.below === Number.POSITIVE_INFINITY && this.#position <= below),
    );
    this.#pending = this.#pending.filter((each) => !done.includes(each));
    for (const { settle } of done) settle();
  }

  #cells(cells: readonly Cell[], change: (cell: CellView, text: string) => CellView): void {
    if (cells.length > 0) this.#set({ cells: changed(this.#view.cells, cells, change) });
  }

  #set(change: Partial<NodeView>): void {
    this.#view = { ...this.#view, ...change };
  }
}

const changed = (
  before: readonly CellView[],
  cells: readonly Cell[],
  change: (cell: CellView, text: string) => CellView,
): readonly CellView[] =>
  withCells(
    before,
    cells.map(({ at, text, note }) => ({ at, change: (cell) => ({ ...change(cell, text), ...(note !== undefined && { note }) }) })),
  );
