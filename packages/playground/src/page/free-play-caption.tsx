import type { Act } from '../history/scenario.js';
import type { Lesson } from '../lessons/index.js';
import { describeLastAct } from './describe-acts.js';

/** The lesson that the user left in order to experiment, and the time at which that happened. */
export interface AbandonedLesson {
  readonly lesson: Lesson;
  readonly time: number;
}

interface Props {
  /** The user's actions up to the current time. */
  readonly done: readonly Act[];
  readonly notice: string | undefined;
  readonly left: AbandonedLesson | undefined;
  readonly goBack: () => void;
}

/** The caption shown during free play, when the user controls the simulation without a lesson. */
export const FreeCaption = ({ done, notice, left, goBack }: Props) => {
  const last = describeLastAct(done);
  return (
    <div class="caption">
      <p aria-live="polite">
        {left !== undefined && last !== undefined ? (
          <>
            <b>You changed the scenario:</b> {last}.{' '}
          </>
        ) : (
          'This is a custom simulation. '
        )}
        Select a node to propose a value or inject a fault, or select a link to cut it or slow it down.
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
