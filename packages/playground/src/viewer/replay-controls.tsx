import { TimeControls } from '../page/time-controls.js';
import { type PlaybackController, REPLAY_SPEEDS } from './playback-controller.js';

interface Props {
  readonly replay: PlaybackController;
  /** The text to show for the playback position, such as a wall-clock time. If it is undefined, the position is shown in ms. */
  readonly clock: string | undefined;
  readonly changed: () => void;
}

export const ReplayControls = ({ replay, clock, changed }: Props) => (
  <TimeControls
    of={replay}
    isOver={replay.isAtEnd}
    ends={[replay.from, replay.end]}
    play={() => replay.toggle()}
    paces={REPLAY_SPEEDS}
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
