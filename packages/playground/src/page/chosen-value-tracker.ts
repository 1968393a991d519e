import type { CellView, Vote } from '../history/cell-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import type { Recording } from '../history/recording.js';
import type { Scenario } from '../history/scenario.js';
import type { QuorumAt } from './scenario-quorums.js';

/** A predicate that is true if a node's state for a slot or key holds the value that was chosen there. */
export type IsChosen = (cell: CellView) => boolean;

export interface Choice {
  readonly text: string;
  readonly at: number;
  /** The nodes whose votes chose the value, and their ballot; undefined if the votes were not observed. */
  readonly by?: { readonly nodes: readonly string[]; readonly ballot: string };
}

/** In Egalitarian Paxos, a choice includes the command's dependencies, which `note` describes. */
interface NotedChoice extends Choice {
  readonly note: string | undefined;
}

/** Matches the name of an instance of Egalitarian Paxos, such as `b.2`, and captures its owner. */
const INSTANCE_OWNER = /^(\w)\.\d+$/;

/** Returns the test for the votes that count in a scenario. Without the rule `disk`, a vote is sent before it is durable. */
export const countedVotesIn =
  ({ without }: Pick<Scenario, 'without'>) =>
  ({ durable }: Vote): boolean =>
    durable || without === 'disk';

/**
 * Tracks which values were chosen and when. A value is chosen once a quorum has durable votes for it, even if these votes are lost later.
 */
export class ChosenValueTracker {
  readonly #choices = new Map<string, readonly NotedChoice[]>();
  /** The nodes that have ever cast each vote. A node's view has only its latest one. */
  readonly #voters = new Map<string, Set<string>>();
  readonly #nodes = new Map<string, NodeView>();
  #processed = 0;

  /**
   * Tracks the chosen values in `recording`. `quorumAt` returns the quorum system for a ballot; if it returns undefined, any majority of
   * the nodes counts as a quorum. `counts` selects the votes that an acceptor may have sent.
   */
  constructor(
    private readonly recording: Pick<Recording, 'views'>,
    private readonly quorumAt: QuorumAt,
    private readonly counts = countedVotesIn({}),
  ) {}

  chosenAt(time: number): IsChosen {
    const { views } = this.recording;
    for (; this.#processed < views.length; this.#processed++) {
      const { at, view } = views[this.#processed] as (typeof views)[number];
      this.#processView(at, view);
    }
    return ({ at: slot, chosen, vote, note }) =>
      chosen !== undefined ||
      (this.#choices.get(slot)?.some((choice) => choice.at <= time && choice.text === vote?.text && choice.note === note) ?? false);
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
      // A node may vote for one value although it has learned another, if a rule of Paxos is removed.
      const { vote, chosen, note } = cell;
      const nodes = vote && this.#countVote(view.node, cell, vote);
      if (vote && nodes) this.#addChoice(cell.at, { text: vote.text, note, at, by: { nodes, ballot: vote.ballot } });
      if (chosen !== undefined) this.#addChoice(cell.at, { text: chosen, note, at });
    }
  }

  #addChoice(slot: string, choice: NotedChoice): void {
    const choices = this.#choices.get(slot) ?? [];
    if (!choices.some(({ text }) => text === choice.text)) this.#choices.set(slot, [...choices, choice]);
  }

  /** Records a node's vote. Returns all nodes that have cast the same vote, if they form a quorum. */
  #countVote(node: string, { at, note }: CellView, vote: Vote): readonly string[] | undefined {
    if (!this.counts(vote)) return undefined;
    const { ballot, text, step = 0 } = vote;
    const key = JSON.stringify([at, ballot, text, note]);
    const nodes = (this.#voters.get(key) ?? new Set<string>()).add(node);
    this.#voters.set(key, nodes);
    // An instance is chosen on the fast path only with the dependencies that its owner proposed.
    const owner = step < 0 ? INSTANCE_OWNER.exec(at)?.[1] : undefined;
    if (owner !== undefined && !nodes.has(owner)) return undefined;
    return (this.quorumAt(ballot)?.isPhase2(nodes, step) ?? nodes.size > this.#nodes.size / 2) ? [...nodes].sort() : undefined;
  }
}
