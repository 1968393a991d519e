import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';

/** What plays: the nodes themselves, or a recording. */
interface Plays {
  readonly time: number;
  isPlaying: boolean;
  back(): void;
  step(): void;
  seek(time: number): void;
}

interface Props {
  readonly of: Plays;
  /** No step leads back beyond it. */
  readonly startsAt: number;
  readonly isOver: boolean;
  /** The ends of what can be shown. */
  readonly ends: readonly [from: number, to: number];
  /** What the button says while nothing plays; "play" unless given. */
  readonly playing?: string;
  /** What the button does; absent if there is nothing to play. */
  readonly play: (() => void) | undefined;
  /** How fast it may play, and does. */
  readonly paces: readonly number[];
  readonly pace: number;
  readonly choosePace: (pace: number) => void;
  /** Neither the pace nor the clock in numbers. */
  readonly isSimple?: boolean;
  /** The moment that is shown, in words; in ms unless given. */
  readonly clock?: string | undefined;
  /** The pace in words. */
  readonly told?: string;
  readonly changed: () => void;
  /** Further buttons. */
  readonly children?: ComponentChildren;
}

/** ms of real time between two changes of the slider and the clock while it plays. */
const SELDOM = 200;

/** A browser paints all that lies between two changes of a frame, and these are far from the picture. */
const useSeldom = <T,>(now: T, isPlaying: boolean): T => {
  const last = useRef({ shown: now, at: 0 });
  const at = performance.now();
  if (!isPlaying || at - last.current.at >= SELDOM) last.current = { shown: now, at: isPlaying ? at : 0 };
  return last.current.shown;
};

/** Play, one step on or back, and how fast. */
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
  const shown = useSeldom({ time: of.time, ends, clock }, of.isPlaying);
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
            // It stays where it was dragged to.
            shown.time = Number(currentTarget.value);
            doing(() => of.seek(shown.time))();
          }}
        />
        {!isSimple && <output>{shown.clock}</output>}
      </label>
    </section>
  );
};
