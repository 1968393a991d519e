import type { Deed } from './action.js';

interface Props {
  readonly node: string;
  readonly isWiped: boolean;
  readonly act: (deed: Deed) => void;
}

/** The membership actions for a node: replace and remove. */
export const MemberActions = ({ node, isWiped, act }: Props) => (
  <>
    <button
      type="button"
      title="another machine of the same name, with an empty disk, takes its place"
      onClick={() => act({ do: 'replace', node })}
    >
      replace it
    </button>
    <button type="button" title="it is no member any more" onClick={() => act({ do: 'remove', node })}>
      remove it
    </button>
    {isWiped && <span>It has no vote, since it lost its votes with its disk. Replaced, it is a new member, which may vote.</span>}
  </>
);
