import type { Caption } from '../lessons/index.js';

/** What somebody has answered to a question of a lesson. */
export interface Guess {
  /** The number of the caption that has asked, from 1 on. */
  readonly of: number;
  readonly said: string;
  readonly isRight: boolean;
}

interface Props {
  readonly caption: Caption;
  readonly answer: (said: string, isRight: boolean) => void;
}

/** The answers from which one chooses. Where the answer is a node, one chooses it on the picture. */
export const Question = ({ caption: { answers }, answer }: Props) => {
  if (answers === undefined || 'node' in answers) return null;
  const [right] = answers;
  return (
    <p class="answers">
      {/* By the alphabet, so that their order does not tell which one is right. */}
      {[...answers].sort().map((each) => (
        <button key={each} type="button" onClick={() => answer(each, each === right)}>
          {each}
        </button>
      ))}
    </p>
  );
};

/** Whether somebody was right: told once the next caption explains it. */
export const Verdict = ({ guess: { said, isRight }, isOpen }: { readonly guess: Guess; readonly isOpen: boolean }) => (
  <b class={isOpen ? 'guess' : isRight ? 'guess right' : 'guess wrong'}>
    {isOpen ? `You say “${said}”. Watch.` : isRight ? `✓ “${said}” was right.` : `✗ “${said}” was wrong.`}{' '}
  </b>
);
