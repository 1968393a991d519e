import type { PlaybackSource } from '../page/use-playback-loop.js';
import type { Lines, PreparedRecording } from './prepared-recording.js';

/** Playback speeds, in transcript lines per second. */
export const REPLAY_SPEEDS = [0.5, 1, 2, 4, 10] as const;

/** Min speed, in transcript lines per second, of the animation that plays when the user steps forward by one line. */
const MIN_STEP_SPEED = 2;

/**
 * Playback controller that advances through a recording line by line. In a simulation, messages take fractions of a ms between long idle
 * periods, so a constant time scale would be unwatchable; instead each line takes equally long. The recording may still grow, and a
 * position at its end follows it.
 */
export class PlaybackController implements PlaybackSource {
  isPlaying = false;
  isReducedMotion = false;
  speed: number = REPLAY_SPEEDS[1];
  #source: Pick<PreparedRecording, 'recording' | 'from'>;
  /** The playback position. `Infinity` follows the end of the recording. */
  #time: number;
  /** The time of the transcript line toward which playback is animating after the user stepped forward; undefined if no step is running. */
  #stepTarget: number | undefined;
  /** The times at which stepping stops: the distinct times of the transcript lines, in order. */
  #stops: readonly number[] = [];

  constructor(of: Pick<PreparedRecording, 'recording' | 'from'>, time = of.from) {
    this.#source = of;
    this.#time = time;
  }

  get time(): number {
    const now = this.#now;
    // In reduced-motion mode, show only the state at each line.
    return this.isReducedMotion && this.isPlaying ? (this.#stops.findLast((at) => at <= now) ?? now) : now;
  }

  get #now(): number {
    return Math.min(this.#time, this.end);
  }

  get from(): number {
    return this.#source.from;
  }

  get end(): number {
    return this.#source.recording.end;
  }

  get isAtEnd(): boolean {
    return this.time >= this.end;
  }

  /**
   * Sets the recording to play, and the transcript lines at which playback steps. Call it again when the recording has grown or dropped its
   * oldest part.
   */
  setRecording(of: Pick<PreparedRecording, 'recording' | 'from'>, lines: Lines): void {
    this.#source = of;
    const { from, end } = this;
    this.#stops = [...new Set([from, ...lines.map(({ at }) => at), end])].filter((at) => at >= from && at <= end).sort((a, b) => a - b);
    if (this.#time < from) this.#time = from;
  }

  /** Moves playback to `lines` transcript lines before the end of the recording. Lines with the same time count as one. */
  nearEnd(lines: number): void {
    this.seek(this.#stops.at(-lines - 1) ?? this.from);
  }

  toEnd(): void {
    this.#pauseAt(Number.POSITIVE_INFINITY);
  }

  toggle(): void {
    if (!this.isPlaying && this.isAtEnd) this.#pauseAt(this.from);
    this.isPlaying = !this.isPlaying;
  }

  advance(ms: number): boolean {
    if (!this.isPlaying && this.#stepTarget === undefined) return false;
    let linesLeft = (ms / 1000) * (this.isPlaying ? this.speed : Math.max(this.speed, MIN_STEP_SPEED));
    while (linesLeft > 0) {
      const time = this.#now;
      const next = this.#stops.find((at) => at > time);
      if (next === undefined) {
        this.toEnd();
        break;
      }
      const before = this.#stops.findLast((at) => at <= time) ?? this.from;
      const interval = next - before;
      const fraction = Math.min(linesLeft, (next - time) / interval);
      linesLeft -= fraction;
      // Snap to the time of the next transcript line, which floating-point sums may narrowly miss.
      this.#time = time + fraction * interval >= next - interval * 1e-9 ? next : time + fraction * interval;
      if (this.#stepTarget !== undefined && this.#time >= this.#stepTarget) {
        this.#stepTarget = undefined;
        break;
      }
    }
    if (this.#time >= this.end) this.toEnd();
    return true;
  }

  /** Moves playback forward to the next transcript line, and pauses there. */
  step(): void {
    this.isPlaying = false;
    const from = this.#stepTarget ?? this.time;
    const next = this.#stops.find((at) => at > from);
    if (next === undefined || (this.isReducedMotion && next >= this.end)) return this.toEnd();
    this.#time = this.isReducedMotion ? next : from;
    this.#stepTarget = this.isReducedMotion ? undefined : next;
  }

  back(): void {
    const { time } = this;
    this.seek(this.#stops.findLast((at) => at < time) ?? this.from);
  }

  seek(time: number): void {
    this.#pauseAt(time >= this.end ? Number.POSITIVE_INFINITY : Math.max(this.from, time));
  }

  #pauseAt(time: number): void {
    this.isPlaying = false;
    this.#stepTarget = undefined;
    this.#time = time;
  }
}
