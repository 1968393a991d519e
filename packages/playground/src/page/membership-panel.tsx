import type { Moment } from '../history/recording.js';
import { MAX_NODES, type UntimedAct } from '../history/scenario.js';
import { formatList } from './format-list.js';

interface Props {
  readonly moment: Moment;
  /** True if the protocol supports membership changes; undefined until that is known. */
  readonly canChange: boolean | undefined;
  readonly act: (untimedAct: UntimedAct) => void;
}

/**
 * Describes the two quorums, of the old and the new members, that an election needs during a membership change. A replaced node keeps its
 * name, so the two lists may be equal.
 */
const describeJointQuorum = (before: string, now: string): string =>
  before === now ? 'one of the old members and one of the new' : `one of ${before}, and one of ${now}`;

/** The button that adds a node, and the progress of the current membership change. */
export const Members = ({ moment: { nodes, members }, canChange, act }: Props) => {
  if (canChange === undefined) return null;
  if (!canChange) return <p class="members">The playground cannot change the members in this configuration.</p>;
  const { change, eras = [], isSettled = true } = members ?? {};
  const [before = [], now = []] = eras.slice(-2);
  return (
    <p class="members" aria-live="polite">
      <button type="button" disabled={nodes.length >= MAX_NODES} onClick={() => act({ do: 'add' })}>
        add a node
      </button>
      <span>
        {change !== undefined && `${[change.what, change.waitsFor ?? []].flat().join(': ')}. `}
        {change?.later !== undefined && `Queued: ${formatList(change.later)}. `}
        {!isSettled && `During the change, an election needs two quorums: ${describeJointQuorum(formatList(before), formatList(now))}.`}
      </span>
    </p>
  );
};
