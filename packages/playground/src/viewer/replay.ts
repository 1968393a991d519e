import type { Plays } from '../page/use-playing.js';
import type { Lines, Shown } from './shown.js';

/** Playback speeds, in transcript lines per second. */
export const REPLAY_SPEEDS = [0.5, 1, 2, 4, 10] as const;

/** Min speed in lines per second at which a single step is animated. */
const MIN_STEP_SPEED = 2;

/**
 * Playback controller that advances through a recording line by line. In a simulation, messages take fractions of a ms between long idle
 * periods, so a constant time scale would be unwatchable; instead each line takes equally long. The recording may still grow, and a
 * position at its end follows it.
 */
export class Replay implements Plays {
  isPlaying = false;
  inSteps = false;
  pace: number = REPLAY_SPEEDS[1];
  #of: Pick<Shown, 'recording' | 'from'>;
  /** The playback position. `Infinity` follows the end of the recording. */
  #time: number;
  /** The time at which the current single step ends. */
  #goal: number | undefined;
  /** The distinct times of the lines, in order. */
  #stops: readonly number[] = [];

  constructor(of: Pick<Shown, 'recording' | 'from'>, time = of.from) {
    this.#of = of;
    this.#time = time;
  }

  get time(): number {
    const now = this.#now;
    // In reduced-motion mode, show only the state at each line.
    return this.inSteps && this.isPlaying ? (this.#stops.findLast((at) => at <= now) ?? now) : now;
  }

  get #now(): number {
    return Math.min(this.#time, this.end);
  }

  get from(): number {
    return this.#of.from;
  }

  get end(): number {
    return this.#of.recording.end;
  }

  get isAtEnd(): boolean {
    return this.time >= this.end;
  }

  /** Sets the lines that pace the playback. The retained range of the recording may have changed too. */
  follow(of: Pick<Shown, 'recording' | 'from'>, lines: Lines): void {
    this.#of = of;
    const { from, end } = this;
    this.#stops = [...new Set([from, ...lines.map(({ at }) => at), end])].filter((at) => at >= from && at <= end);
    if (this.#time < from) this.#time = from;
  }

  /** Seeks to this many lines before the end. */
  nearEnd(lines: number): void {
    this.seek(this.#stops.at(-lines - 1) ?? this.from);
  }

  toEnd(): void {
    this.#rest(Number.POSITIVE_INFINITY);
  }

  toggle(): void {
    if (!this.isPlaying && this.isAtEnd) this.#rest(this.from);
    this.isPlaying = !this.isPlaying;
  }

  pass(ms: number): boolean {
    if (!this.isPlaying && this.#goal === undefined) return false;
    let left = (ms / 1000) * (this.isPlaying ? this.pace : Math.max(this.pace, MIN_STEP_SPEED));
    while (left > 0) {
      const time = this.#now;
      const next = this.#stops.find((at) => at > time);
      if (next === undefined) {
        this.toEnd();
        break;
      }
      const before = this.#stops.findLast((at) => at <= time) ?? this.from;
      const whole = next - before;
      const part = Math.min(left, (next - time) / whole);
      left -= part;
      // Snap to the stop, which floating-point sums may narrowly miss.
      this.#time = time + part * whole >= next - whole * 1e-9 ? next : time + part * whole;
      if (this.#goal !== undefined && this.#time >= this.#goal) {
        this.#goal = undefined;
        break;
      }
    }
    return true;
  }

  /** Steps to the next line. */
  step(): void {
    this.isPlaying = false;
    const from = this.#goal ?? this.time;
    const next = this.#stops.find((at) => at > from);
    if (next === undefined) return this.toEnd();
    this.#time = this.inSteps ? next : from;
    this.#goal = this.inSteps ? undefined : next;
  }

  /** Steps back to the previous line. */
  back(): void {
    const { time } = this;
    this.seek(this.#stops.findLast((at) => at < time) ?? this.from);
  }

  seek(time: number): void {
    this.#rest(time >= this.end ? Number.POSITIVE_INFINITY : Math.max(this.from, time));
  }

  #rest(time: number): void {
    this.isPlaying = false;
    this.#goal = undefined;
    this.#time = time;
  }
}
