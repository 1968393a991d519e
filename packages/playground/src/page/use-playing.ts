import { useEffect, useRef } from 'preact/hooks';

/** A playback source: a running simulation or a recording. */
export interface Plays {
  isPlaying: boolean;
  /** True in reduced-motion mode: playback jumps from event to event. */
  inSteps: boolean;
  /** Advances playback by `ms` of real time. Returns true if the display has changed. */
  pass(ms: number): boolean;
  step(): void;
  back(): void;
}

/** Max real time in ms that one animation frame advances playback, so that it resumes where it was after the browser has paused. */
const MAX_FRAME_MS = 100;

/**
 * A hook that advances playback in each animation frame and handles the keyboard: space calls `toggle`, and the arrow keys step. It
 * respects `prefers-reduced-motion`. `changed` re-renders the component.
 */
export const usePlaying = (plays: Plays, toggle: () => void, changed: () => void): void => {
  useEffect(() => {
    let last = performance.now();
    let frame = 0;
    const show = (now: number): void => {
      if (plays.pass(Math.min(now - last, MAX_FRAME_MS))) changed();
      last = now;
      frame = requestAnimationFrame(show);
    };
    frame = requestAnimationFrame(show);
    return () => cancelAnimationFrame(frame);
  }, [plays]);

  useEffect(() => {
    const still = matchMedia('(prefers-reduced-motion: reduce)');
    const look = (): void => {
      plays.inSteps = still.matches;
      changed();
    };
    look();
    still.addEventListener('change', look);
    return () => still.removeEventListener('change', look);
  }, [plays]);

  // The ref lets the key listener be registered once and still call the latest `toggle`.
  const newest = useRef(toggle);
  newest.current = toggle;
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      // Buttons handle the space bar themselves, but not the arrow keys.
      const busy = event.key === ' ' ? 'input, select, textarea, button, summary, a, [role=button]' : 'input, select, textarea';
      if ((event.target as HTMLElement).closest(busy) !== null) return;
      if (event.key === ' ') newest.current();
      else if (event.key === 'ArrowRight') plays.step();
      else if (event.key === 'ArrowLeft') plays.back();
      else return;
      event.preventDefault();
      changed();
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  }, [plays]);
};
