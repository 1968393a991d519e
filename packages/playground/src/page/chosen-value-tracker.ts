import type { CellView } from '../history/cell-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import type { Recording } from '../history/recording.js';
import type { QuorumAt } from './scenario-quorums.js';

/** A predicate that is true if a node's state for a slot or key holds the value that was chosen there. */
export type IsChosen = (cell: CellView) => boolean;

/** A chosen value, and the time at which it was chosen. */
export interface Choice {
  readonly text: string;
  readonly at: number;
  /** The nodes whose votes chose the value, and their ballot; undefined if the votes were not observed. */
  readonly by?: { readonly nodes: readonly string[]; readonly ballot: string };
}

/** Returns the value that a node has for a slot or key: the one that it knows to be chosen, or else the one that it voted for. */
const textIn = ({ chosen, vote }: CellView): string | undefined => chosen ?? vote?.text;

/**
 * Tracks which values were chosen and when. A value is chosen once a quorum has durable votes for it, even if these votes are lost later.
 */
export class ChosenValueTracker {
  readonly #choices = new Map<string, readonly Choice[]>();
  readonly #nodes = new Map<string, NodeView>();
  #processed = 0;

  /**
   * Tracks the chosen values in `recording`. `quorumAt` returns the quorum system for a ballot; if it returns undefined, any majority of
   * the nodes counts as a quorum.
   */
  constructor(
    private readonly recording: Pick<Recording, 'views'>,
    private readonly quorumAt: QuorumAt,
  ) {}

  chosenAt(time: number): IsChosen {
    const { views } = this.recording;
    for (; this.#processed < views.length; this.#processed++) {
      const { at, view } = views[this.#processed] as (typeof views)[number];
      this.#processView(at, view);
    }
    return (cell) => this.#choices.get(cell.at)?.some(({ text, at }) => at <= time && text === textIn(cell)) ?? false;
  }

  /** Returns all values chosen up to `time`, in any slot or key. The method `chosenAt` must have been called first. */
  chosenUpTo(time: number): readonly Choice[] {
    return [...this.#choices.values()].flat().filter(({ at }) => at <= time);
  }

  /** Returns the values chosen up to `time` in the most recently decided slot or key: one, or several if agreement was violated. */
  newestChosen(time: number): readonly Choice[] {
    const cells = [...this.#choices.values()].map((choices) => choices.filter(({ at }) => at <= time)).filter(({ length }) => length > 0);
    return cells.sort(([one], [other]) => (one as Choice).at - (other as Choice).at).at(-1) ?? [];
  }

  #processView(at: number, view: NodeView): void {
    const before = this.#nodes.get(view.node)?.cells;
    this.#nodes.set(view.node, view);
    if (before === view.cells) return;
    for (const cell of view.cells) {
      if (before?.includes(cell)) continue;
      const text = textIn(cell);
      if (text === undefined || this.#choices.get(cell.at)?.some((one) => one.text === text)) continue;
      const nodes = this.#quorumFor(cell);
      if (cell.chosen === undefined && nodes === undefined) continue;
      const by = nodes && cell.vote && { nodes, ballot: cell.vote.ballot };
      this.#choices.set(cell.at, [...(this.#choices.get(cell.at) ?? []), { text, at, ...(by && { by }) }]);
    }
  }

  /** Given one node's state for a slot or key, returns all nodes that have durably cast the same vote there, if they form a quorum. */
  #quorumFor({ at, vote, note }: CellView): readonly string[] | undefined {
    if (!vote?.durable) return undefined;
    const { ballot, text, step } = vote;
    const agreeing = [...this.#nodes.values()].filter(({ cells }) =>
      cells.some(
        (cell) => cell.at === at && cell.vote?.durable && cell.vote.ballot === ballot && cell.vote.text === text && cell.note === note,
      ),
    );
    const nodes = new Set(agreeing.map(({ node }) => node));
    return (this.quorumAt(ballot)?.isPhase2(nodes, step) ?? nodes.size > this.#nodes.size / 2) ? [...nodes] : undefined;
  }
}
