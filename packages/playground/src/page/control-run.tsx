import { useEffect, useMemo } from 'preact/hooks';
import type { Scenario } from '../history/scenario.js';
import { challengeOf } from '../rule-challenges/challenge.js';
import { describeProof } from './challenge-caption.js';
import { Picture } from './picture.js';
import { useDiagram } from './use-diagram.js';
import { usePlayer } from './use-player.js';
import { withoutMessages } from './without-messages.js';

interface Props {
  /** The scene with a rule removed. */
  readonly scene: Scenario;
  readonly time: number;
  readonly isStill: boolean;
  /** True if two values were chosen without the rule. */
  readonly isBroken: boolean;
  /** Replays the same steps with all rules in effect, in a history that the user can continue. */
  readonly repair: () => void;
}

/** A second diagram that shows the same steps at the same time, on nodes that keep all rules. */
export const ControlRun = ({ scene, time, isStill, isBroken, repair }: Props) => {
  const whole = useMemo(() => challengeOf(undefined, scene.acts), [scene]);
  const { player } = usePlayer({ scene: whole, time });
  useEffect(() => {
    if (player.scene !== whole) player.begin(whole, time);
  }, [whole]);
  useEffect(() => player.search(undefined), [player]);
  const { recording } = player;
  useEffect(() => player.seek(time), [time, recording, recording.end]);
  const { shown, choices } = useDiagram(whole, recording, time);
  const proof = player.ways.get(undefined);
  return (
    <section class="whole" aria-label="the same steps with all rules">
      <h2>The same steps with all rules</h2>
      <Picture
        {...(isBroken ? withoutMessages(shown) : shown)}
        isStill={isStill}
        selected={undefined}
        showsRoutine={false}
        select={repair}
      />
      {isBroken && (
        <p>
          <b>{choices.length === 0 ? 'Nothing is chosen yet' : `Only ${choices.map(({ text }) => text).join(' and ')} is chosen`}.</b> Can
          other steps break it?{' '}
          {proof === undefined ? 'The search is still running' : `An exhaustive search shows that they cannot: ${describeProof(proof)}`}.{' '}
          <button type="button" onClick={repair}>
            try it yourself
          </button>
        </p>
      )}
    </section>
  );
};
