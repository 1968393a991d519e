import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';

/** A playback source: a running simulation or a recording. */
interface Plays {
  readonly time: number;
  isPlaying: boolean;
  back(): void;
  step(): void;
  seek(time: number): void;
}

interface Props {
  readonly of: Plays;
  /** The earliest time to which the user can step back. */
  readonly startsAt: number;
  readonly isOver: boolean;
  /** The range of the time slider. */
  readonly ends: readonly [from: number, to: number];
  /** The label of the play button while paused. Default: "play". */
  readonly playing?: string;
  /** The action of the play button; undefined if there is nothing to play. */
  readonly play: (() => void) | undefined;
  /** The available playback speeds. `pace` is the current one. */
  readonly paces: readonly number[];
  readonly pace: number;
  readonly choosePace: (pace: number) => void;
  /** True to hide the numeric speed and clock. */
  readonly isSimple?: boolean;
  /** The label of the current time. Default: the time in ms. */
  readonly clock?: string | undefined;
  /** The label of the current speed. */
  readonly told?: string;
  readonly changed: () => void;
  /** Additional buttons. */
  readonly children?: ComponentChildren;
}

/** Min interval in real ms between updates of the slider and the clock during playback. */
const THROTTLE_INTERVAL_MS = 200;

/**
 * Throttles a value during playback. A browser repaints the whole area between two changes in a frame, and the controls are far from the
 * diagram.
 */
const useThrottled = <T,>(now: T, isPlaying: boolean): T => {
  const last = useRef({ shown: now, at: 0 });
  const at = performance.now();
  if (!isPlaying || at - last.current.at >= THROTTLE_INTERVAL_MS) last.current = { shown: now, at: isPlaying ? at : 0 };
  return last.current.shown;
};

/** The playback controls: play, step forward, step back, speed and time. */
export const TimeControls = ({
  of,
  startsAt,
  isOver,
  ends,
  playing = 'play',
  play,
  paces,
  pace,
  choosePace,
  isSimple = false,
  clock = `${of.time.toFixed(1)} ms`,
  told,
  changed,
  children,
}: Props) => {
  const shown = useThrottled({ time: of.time, ends, clock }, of.isPlaying);
  const doing = (work: () => void) => (): void => {
    work();
    changed();
  };
  return (
    <section class="controls" aria-label="time">
      <button type="button" class="play" disabled={play === undefined} onClick={doing(() => play?.())}>
        {of.isPlaying ? 'pause' : playing}
      </button>
      <button type="button" disabled={of.time <= startsAt} onClick={doing(() => of.back())}>
        back
      </button>
      <button type="button" disabled={isOver} onClick={doing(() => of.step())}>
        one step
      </button>
      {children}
      <label>
        speed
        <input
          type="range"
          min={0}
          max={paces.length - 1}
          value={paces.indexOf(pace)}
          onInput={({ currentTarget }) => doing(() => choosePace(paces[Number(currentTarget.value)] as number))()}
        />
        {told !== undefined && !isSimple && <output>{told}</output>}
      </label>
      <label class="time">
        time
        <input
          type="range"
          min={shown.ends[0]}
          max={shown.ends[1]}
          step="any"
          value={shown.time}
          onInput={({ currentTarget }) => {
            // Keep the slider where it was dragged, despite the throttling.
            shown.time = Number(currentTarget.value);
            doing(() => of.seek(shown.time))();
          }}
        />
        {!isSimple && <output>{shown.clock}</output>}
      </label>
    </section>
  );
};
