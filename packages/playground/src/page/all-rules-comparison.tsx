import { useEffect, useMemo } from 'preact/hooks';
import type { Scenario } from '../history/scenario.js';
import { challengeOf } from '../rule-challenges/challenge-scenario.js';
import { describeOutcome, settledTimeOf } from './all-rules-outcome.js';
import { describeProof } from './challenge-caption.js';
import { Picture } from './diagram.js';
import { useDiagram } from './use-diagram.js';
import { usePlayer } from './use-player.js';
import { withoutMessages } from './without-messages.js';

interface Props {
  /** The user's scenario, in which one rule of Paxos is removed. */
  readonly scene: Scenario;
  readonly time: number;
  readonly isStill: boolean;
  /** True if the user's own simulation, which lacks one rule of Paxos, has chosen two different values. */
  readonly isBroken: boolean;
  /** Replays the user's steps with all rules of Paxos in effect, in a simulation that the user can continue. */
  readonly repair: () => void;
}

/**
 * A control experiment for a challenge in which a rule of Paxos is removed: a second diagram that replays the user's steps, in sync, on
 * nodes that keep all rules.
 */
export const ControlRun = ({ scene, time: userTime, isStill, isBroken, repair }: Props) => {
  const time = isBroken ? settledTimeOf(scene, userTime) : userTime;
  const controlScene = useMemo(() => challengeOf(undefined, scene.acts), [scene]);
  const { player } = usePlayer({ scene: controlScene, time });
  useEffect(() => {
    if (player.scene !== controlScene) player.start(controlScene, time);
  }, [controlScene]);
  useEffect(() => player.searchCounterexample(undefined), [player]);
  const { recording } = player;
  useEffect(() => player.seek(time), [time, recording, recording.end]);
  const { shown, choices } = useDiagram(controlScene, recording, time);
  const proof = player.searchResults.get(undefined);
  return (
    <section class="whole" aria-label="the same steps with all rules">
      <h2>The same steps with all rules</h2>
      <Picture
        {...(isBroken ? withoutMessages(shown) : shown)}
        isReducedMotion={isStill}
        selected={undefined}
        showsRoutine={false}
        select={repair}
      />
      {isBroken && (
        <p>
          <b>{describeOutcome(recording, time, choices)}.</b> Can other steps break it?{' '}
          {proof === undefined ? 'The search is still running' : `A search found none that do: ${describeProof(proof)}`}.{' '}
          <button type="button" onClick={repair}>
            try it yourself
          </button>
        </p>
      )}
    </section>
  );
};
