import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import type { PlaybackSource } from './use-playback-loop.js';

interface Props {
  readonly of: PlaybackSource;
  readonly isOver: boolean;
  /** The playback positions in ms at the left and right ends of the time slider. */
  readonly ends: readonly [from: number, to: number];
  /** The label of the play button while paused. Default: "play". */
  readonly playing?: string;
  /** The action of the play button; undefined if there is nothing to play. */
  readonly play: (() => void) | undefined;
  /** The playback speeds that the user can select, in the same unit as `of.speed`. */
  readonly paces: readonly number[];
  /** True to simplify the playback controls by hiding the numeric speed and the clock. */
  readonly isSimple?: boolean;
  /** The label of the current time. Default: the time in ms. */
  readonly clock?: string | undefined;
  /** The text that the speed control displays for the current playback speed. */
  readonly told?: string;
  readonly changed: () => void;
  readonly children?: ComponentChildren;
}

/** Min interval in real ms between updates of the slider and the clock during playback. */
const THROTTLE_INTERVAL_MS = 200;

/**
 * A hook that limits how often a displayed value changes during playback. A browser repaints the whole area between any two changed
 * elements, so updating both the controls and the diagram in every frame is expensive.
 */
const useThrottled = <T,>(now: T, isPlaying: boolean): T => {
  const last = useRef({ shown: now, at: 0 });
  const at = performance.now();
  if (!isPlaying || at - last.current.at >= THROTTLE_INTERVAL_MS) last.current = { shown: now, at: isPlaying ? at : 0 };
  return last.current.shown;
};

export const TimeControls = ({
  of,
  isOver,
  ends,
  playing: playLabel = 'play',
  play,
  paces: speeds,
  isSimple = false,
  clock = `${of.time.toFixed(1)} ms`,
  told: speedLabel,
  changed,
  children,
}: Props) => {
  const shown = useThrottled({ time: of.time, ends, clock }, of.isPlaying);
  const withRerender = (action: () => void) => (): void => {
    action();
    changed();
  };
  return (
    <section class="controls" aria-label="time">
      <button type="button" class="play" disabled={play === undefined} onClick={withRerender(() => play?.())}>
        {of.isPlaying ? 'pause' : playLabel}
      </button>
      <button type="button" disabled={of.time <= ends[0]} onClick={withRerender(() => of.back())}>
        back
      </button>
      <button type="button" disabled={isOver} onClick={withRerender(() => of.step())}>
        one step
      </button>
      {children}
      <label>
        speed
        <input
          type="range"
          min={0}
          max={speeds.length - 1}
          value={speeds.indexOf(of.speed)}
          onInput={({ currentTarget }) => withRerender(() => (of.speed = speeds[Number(currentTarget.value)] as number))()}
        />
        {speedLabel !== undefined && !isSimple && <output>{speedLabel}</output>}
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
            // Store the dragged position at once. The slider's displayed value is throttled, so it would otherwise jump back to the old
            // time.
            shown.time = Number(currentTarget.value);
            withRerender(() => of.seek(shown.time))();
          }}
        />
        {!isSimple && <output>{shown.clock}</output>}
      </label>
    </section>
  );
};
