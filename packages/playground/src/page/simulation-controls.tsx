import { type Player, SPEEDS } from './player.js';
import { TimeControls } from './time-controls.js';

interface Props {
  readonly player: Player;
  /** True in a lesson, where playback stops at each caption. */
  readonly isLesson: boolean;
  /** True to show the numeric clock and playback speed in addition to the basic playback buttons. */
  readonly showsAll: boolean;
  /** The title and action of the "continue" button once the lesson is over. */
  readonly next?: { readonly title: string; readonly go: () => void } | undefined;
  readonly toggle: () => void;
  readonly changed: () => void;
}

export const Controls = ({ player, isLesson, showsAll, next, toggle, changed }: Props) => {
  const isOver = player.time >= player.stopsAt;
  return (
    <TimeControls
      of={player}
      isOver={isOver}
      ends={[player.startsAt, Math.max(player.startsAt, player.recording.end)]}
      playing={isOver && next !== undefined ? next.title : isLesson ? 'continue' : 'play'}
      play={isOver ? next?.go : toggle}
      paces={SPEEDS}
      isSimple={!showsAll}
      told={player.speed === 1000 ? 'real time' : `1/${Math.round(1000 / player.speed)}`}
      changed={changed}
    />
  );
};
