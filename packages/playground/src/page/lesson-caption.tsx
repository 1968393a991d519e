import type { Lesson } from '../lessons/index.js';
import { type Guess, Question, Verdict } from './question.js';

interface Props {
  readonly lesson: Lesson;
  /** The number of the lesson's captions that have been reached. */
  readonly count: number;
  /** True if the picture shows a later time than the one that the caption describes. */
  readonly isPast: boolean;
  /** A temporary message shown with the caption, such as "Link copied". */
  readonly notice: string | undefined;
  /** The length in ms of the idle period that playback has just skipped. */
  readonly silence: number;
  readonly guess: Guess | undefined;
  readonly answer: (choice: string, isRight: boolean) => void;
  /** Leaves the lesson, but keeps its simulation so that the user can experiment with it. */
  readonly leave: () => void;
}

/** A skipped idle period is mentioned only if it is longer than this many ms. */
const MIN_REPORTED_SKIP_MS = 500;

/** The current caption of a lesson with its question and, at the end of the lesson, the next steps. */
export const Caption = ({ lesson, count, isPast, notice, silence, guess, answer, leave }: Props) => {
  const isOver = count === lesson.captions.length;
  const caption = lesson.captions[count - 1];
  const isAnswered = guess?.of === count;
  return (
    <div class="caption">
      <p aria-live="polite">
        {count > 0 && (
          <b>
            {count}/{lesson.captions.length}{' '}
          </b>
        )}
        {guess !== undefined && guess.of === count - 1 && <Verdict guess={guess} isOpen={false} />}
        {caption?.text ?? lesson.title}
        {caption?.asks !== undefined && <em> {caption.asks}</em>}
        {isPast && <small> (The picture now shows a later moment.)</small>}
        {silence > MIN_REPORTED_SKIP_MS && <small> (Skipped {(silence / 1000).toFixed(1)} s of idle time.)</small>}
      </p>
      {isAnswered ? (
        <p class="answers">
          <Verdict guess={guess} isOpen={true} />
        </p>
      ) : (
        caption && <Question caption={caption} answer={answer} />
      )}
      <p class="notice" role="status">
        {notice}
      </p>
      {isOver && (
        <>
          <p class="safe">
            <b>Why it is safe:</b> {lesson.safe}
          </p>
          {lesson.reads !== undefined && (
            <p class="reads">
              <b>Read next:</b>{' '}
              {lesson.reads.map(({ title, url }) => (
                <a key={url} href={url}>
                  {title}
                </a>
              ))}
            </p>
          )}
          <p class="next">
            End of the lesson.
            <button type="button" onClick={leave}>
              explore freely
            </button>
          </p>
        </>
      )}
    </div>
  );
};
