import { useState } from 'preact/hooks';
import type { NodeView } from '../history/node-view-builder.js';
import type { UntimedAct } from '../history/scenario.js';
import { HOUSEKEEPING_ENTRIES } from '../history/text-patterns.js';

interface Props {
  readonly view: NodeView;
  /** True to show only the basic action buttons, which suffice in a challenge in which the user delivers each message. */
  readonly isSimple: boolean;
  /** True if the protocol supports membership changes. */
  readonly canChange: boolean;
  /** True if all other acceptors have lost their disks. Without this one's, the nodes would found a new cluster. */
  readonly hasLastDisk: boolean;
  /** The number of values that the user has proposed so far. It selects the default word for the next proposal. */
  readonly proposed: number;
  readonly act: (untimedAct: UntimedAct) => void;
}

/** Time in ms for which the "suspend" button pauses a node. It exceeds the timeout after which peers stop waiting for that node. */
const PAUSE_MS = 600;
const MAX_VALUE_CHARACTERS = 20;
const WORDS = ['tea', 'coffee', 'milk', 'sugar', 'lemon', 'honey', 'mint', 'ginger'];

export const Actions = ({ view: { node, state, isWiped }, isSimple, canChange, hasLastDisk, proposed, act }: Props) => {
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
          pattern={`(?!\\s*(${HOUSEKEEPING_ENTRIES.join('|')})\\s*$).{0,${MAX_VALUE_CHARACTERS}}`}
          title={`At most ${MAX_VALUE_CHARACTERS} characters, and not the name of an internal entry: ${HOUSEKEEPING_ENTRIES.join(', ')}`}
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
            <button type="button" disabled={hasLastDisk} onClick={() => act({ do: 'wipe', node })}>
              wipe disk
            </button>
          </>
        )}
        {canChange && (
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
        )}
        {hasLastDisk && !isSimple && <span>This is the last acceptor with its disk, so it cannot be wiped here.</span>}
      </p>
    </section>
  );
};
