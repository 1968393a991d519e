import { useState } from 'preact/hooks';
import type { NodeView } from '../history/picture.js';
import type { UntimedAct } from './action.js';
import { MemberActions } from './member-actions.js';

interface Props {
  readonly view: NodeView;
  /** True to show only the actions that are needed when messages are delivered by hand. */
  readonly isSimple: boolean;
  /** True if the protocol supports membership changes. */
  readonly canChange: boolean;
  /** The number of values proposed so far. */
  readonly proposed: number;
  readonly act: (untimedAct: UntimedAct) => void;
}

/** Duration in ms of a pause. It exceeds the time for which peers wait for the node. */
const PAUSE_MS = 600;
const WORDS = ['tea', 'coffee', 'milk', 'sugar', 'lemon', 'honey', 'mint', 'ginger'];

/** The action buttons for the selected node. */
export const Actions = ({ view: { node, state, isWiped }, isSimple, canChange, proposed, act }: Props) => {
  const [text, setText] = useState('');
  const wish = text.trim() || (WORDS[proposed % WORDS.length] as string);
  const propose = (event: Event): void => {
    event.preventDefault();
    act({ do: 'propose', node, text: wish });
    setText('');
  };
  const isDown = state === 'down';
  return (
    <section class="actions" aria-label={`node ${node}`}>
      <form onSubmit={propose}>
        <input
          value={text}
          placeholder={wish}
          maxLength={20}
          aria-label="value to propose"
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
        <button type="submit" disabled={isDown}>
          propose
        </button>
      </form>
      <p>
        <button type="button" onClick={() => act(isDown ? { do: 'start', node } : { do: 'kill', node })}>
          {isDown ? 'restart' : 'crash'}
        </button>
        {!isSimple && (
          <>
            <button type="button" disabled={isDown} onClick={() => act({ do: 'pause', node, ms: PAUSE_MS })}>
              suspend
            </button>
            <button type="button" onClick={() => act({ do: 'wipe', node })}>
              wipe disk
            </button>
          </>
        )}
        {canChange && <MemberActions node={node} isWiped={isWiped} act={act} />}
      </p>
    </section>
  );
};
