import { TimeControls } from '../page/time-controls.js';
import { REPLAY_SPEEDS, type Replay } from './replay.js';

interface Props {
  readonly replay: Replay;
  /** The label of the current time, if there is a better one than its ms. */
  readonly clock: string | undefined;
  readonly changed: () => void;
}

/** The playback controls of a recording. */
export const ReplayControls = ({ replay, clock, changed }: Props) => (
  <TimeControls
    of={replay}
    startsAt={replay.from}
    isOver={replay.isAtEnd}
    ends={[replay.from, replay.end]}
    play={() => replay.toggle()}
    paces={REPLAY_SPEEDS}
    pace={replay.pace}
    choosePace={(pace) => {
      replay.pace = pace;
    }}
    clock={clock}
    changed={changed}
  >
    <button
      type="button"
      disabled={replay.isAtEnd}
      onClick={() => {
        replay.toEnd();
        changed();
      }}
    >
      to the end
    </button>
  </TimeControls>
);
