import type { Caption } from '../lessons/index.js';

export interface Guess {
  /** The 1-based position, within the lesson, of the caption (lesson step) whose question the user answered. */
  readonly of: number;
  readonly said: string;
  readonly isRight: boolean;
}

interface Props {
  readonly caption: Caption;
  readonly answer: (response: string, isRight: boolean) => void;
}

/** The answer buttons of a question. If the answer is a node, there are none: the user selects it in the diagram. */
export const Question = ({ caption: { answers }, answer }: Props) => {
  if (answers === undefined || 'node' in answers) return null;
  const [right] = answers;
  return (
    <p class="answers">
      {/* Sort alphabetically, so that the order does not reveal the right answer. */}
      {[...answers].sort().map((each) => (
        <button key={each} type="button" onClick={() => answer(each, each === right)}>
          {each}
        </button>
      ))}
    </p>
  );
};

/** Shows the user's answer and, once the next caption explains it, whether it was right. */
export const Verdict = ({ guess: { said: response, isRight }, isOpen }: { readonly guess: Guess; readonly isOpen: boolean }) => (
  <b class={isOpen ? 'guess' : isRight ? 'guess right' : 'guess wrong'}>
    {isOpen
      ? `You answered “${response}”. Watch what happens.`
      : isRight
        ? `✓ “${response}” was right.`
        : `✗ “${response}” was wrong.`}{' '}
  </b>
);
