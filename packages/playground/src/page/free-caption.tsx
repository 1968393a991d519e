import type { Act } from '../history/scene.js';
import type { Lesson } from '../lessons/index.js';
import { tellLast } from './verdict.js';

/** The lesson that the user left in order to experiment, and the time at which that happened. */
export interface Left {
  readonly lesson: Lesson;
  readonly time: number;
}

interface Props {
  /** The user's actions up to the current time. */
  readonly done: readonly Act[];
  readonly notice: string | undefined;
  readonly left: Left | undefined;
  readonly goBack: () => void;
}

/** The caption of a free-form history. */
export const FreeCaption = ({ done, notice, left, goBack }: Props) => {
  const last = tellLast(done);
  return (
    <div class="caption">
      <p aria-live="polite">
        {left !== undefined && last !== undefined ? (
          <>
            <b>You have changed what happens:</b> {last}.{' '}
          </>
        ) : (
          'This history is your own. '
        )}
        Choose a node to do something with it, or a line to cut it, one way or both, or to make it slow.
      </p>
      <p class="notice" role="status">
        {notice}
      </p>
      {left !== undefined && (
        <p class="next">
          <button type="button" onClick={goBack}>
            back to the lesson
          </button>
        </p>
      )}
    </div>
  );
};
