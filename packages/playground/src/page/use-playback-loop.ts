import { useEffect } from 'preact/hooks';
import { useMedia } from './use-media.js';
import { useWindowEvent } from './use-window-event.js';

/** A playback source: a running simulation or a recording. */
export interface PlaybackSource {
  readonly time: number;
  isPlaying: boolean;
  /** In the unit of the source. */
  speed: number;
  /** True in reduced-motion mode: playback jumps from event to event. */
  isReducedMotion: boolean;
  /** Advances playback by `ms` of real (not simulated) time. Returns true if the page must be redrawn. */
  advance(ms: number): boolean;
  step(): void;
  back(): void;
  seek(time: number): void;
}

/** Max real time in ms that one animation frame advances playback, so that it resumes where it was after the browser has paused. */
const MAX_FRAME_MS = 100;

/** The elements that can have the focus without being controls. See `keepFocusWithin`. */
const CONTAINERS = 'body, [tabindex="-1"]';

/** True if the key press is meant for the browser, as Alt+Left is, or for the focused element. */
const isMeantElsewhere = ({ key, altKey, ctrlKey, metaKey, shiftKey, target }: KeyboardEvent): boolean =>
  altKey ||
  ctrlKey ||
  metaKey ||
  shiftKey ||
  // Buttons and links have no use for the arrow keys.
  !(target as Element).matches(key === ' ' ? CONTAINERS : `${CONTAINERS}, button, summary, a, [role=button]`);

/**
 * A hook that advances playback in each animation frame and handles the keyboard: space calls `toggle`, if given, and the arrow keys
 * step. It respects `prefers-reduced-motion`. `changed` re-renders the component.
 */
export const usePlaying = (playback: PlaybackSource, toggle: (() => void) | undefined, changed: () => void): void => {
  useEffect(() => {
    let last = performance.now();
    let frame = 0;
    const onFrame = (now: number): void => {
      if (playback.advance(Math.min(now - last, MAX_FRAME_MS))) changed();
      last = now;
      frame = requestAnimationFrame(onFrame);
    };
    frame = requestAnimationFrame(onFrame);
    return () => cancelAnimationFrame(frame);
  }, [playback]);

  const isReducedMotion = useMedia('(prefers-reduced-motion: reduce)');
  useEffect(() => {
    playback.isReducedMotion = isReducedMotion;
    changed();
  }, [playback, isReducedMotion]);
  useWindowEvent('keydown', (event) => {
    if (isMeantElsewhere(event)) return;
    if (event.key === ' ' && toggle !== undefined) toggle();
    else if (event.key === 'ArrowRight') playback.step();
    else if (event.key === 'ArrowLeft') playback.back();
    else return;
    event.preventDefault();
    changed();
  });
};
