import type { UntimedAct } from '../history/scenario.js';

interface Props {
  readonly node: string;
  readonly isWiped: boolean;
  readonly hasLastDisk: boolean;
  readonly act: (untimedAct: UntimedAct) => void;
}

/** The membership actions for a node: replace and remove. */
export const MemberActions = ({ node, isWiped, hasLastDisk, act }: Props) => (
  <>
    <button
      type="button"
      disabled={hasLastDisk}
      title="replace this node with a new machine that has the same name and an empty disk"
      onClick={() => act({ do: 'replace', node })}
    >
      replace
    </button>
    <button type="button" title="remove this node from the cluster" onClick={() => act({ do: 'remove', node })}>
      remove
    </button>
    {isWiped && <span>This node lost its votes with its disk, so it cannot vote. Replace it to admit it as a new member.</span>}
  </>
);
