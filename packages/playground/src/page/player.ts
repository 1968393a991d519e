import { Recording } from '../history/recording.js';
import { type Act, nodesOf, type Scenario } from '../history/scenario.js';
import type { SearchResult } from '../rule-challenges/search.js';
import { SETTLE_TIME_MS } from '../rule-challenges/settle-time.js';
import type { Answer, Request } from './worker.js';

/** The part of a worker that the player uses. Tests substitute their own. */
export interface Port {
  postMessage(request: Request): void;
}

/** Playback speeds in simulated ms per second: from slow enough to follow single messages, up to real time. */
export const SPEEDS = [5, 10, 30, 100, 300, 1000] as const;

/** Simulated ms by which the simulation runs ahead of playback, so that playback never waits. */
const LOOKAHEAD_MS = 60;

/**
 * For reduced-motion mode, in real ms: how long each still image is shown, and the span of playback whose events are merged into one image.
 */
const [STILL_IMAGE_MS, MERGE_WINDOW_MS] = [2000, 500];

/** Playback pauses `for` this many real ms when messages have arrived, so that their effects can be seen, at speeds `upTo` this one. */
const ARRIVAL_PAUSE = { for: 800, upTo: 30 };

/** Idle periods that would take more than `longest` real ms are shortened to `rest` ms. */
const IDLE_SKIP = { longest: 600, rest: 150 };

/** Simulated ms by which the simulation runs ahead during an idle period. */
const IDLE_LOOKAHEAD_MS = 1_000;

/**
 * Playback controller of a simulated history. It moves through the recording, and asks the worker to simulate further as it nears the end.
 * Acting at an earlier time forks a new history with the same past.
 */
export class Player {
  scene: Scenario;
  recording: Recording;
  /** The playback position, in ms since the history started. */
  time = 0;
  speed: number = SPEEDS[1];
  isPlaying = false;
  /** True in reduced-motion mode: playback jumps from event to event, without animation. */
  inSteps = false;
  /** The earliest time that can be shown. Everything before it is setup. */
  startsAt = 0;
  /** The time past which neither playing nor stepping advances. */
  stopsAt = Number.POSITIVE_INFINITY;
  /** The times at which there is something to read. `goOn` plays to the next one. */
  marks: readonly number[] = [];
  /** The length in ms of the idle time that the last step, or the last `goOn`, skipped. */
  silence = 0;
  error: string | undefined;
  /** The counterexample search results, by removed rule. */
  readonly ways = new Map<string | undefined, SearchResult>();
  #history = 0;
  /** True if a step is pending until the next event is known. */
  #steps = false;
  /** The time at which the pending step started. */
  #stepsFrom: number | undefined;
  /** The time at which `goOn` was called. While it is set, playback skips idle periods and stops at the first mark after this time. */
  #goesOnFrom: number | undefined;
  /** Simulated ms skipped since `goOn` was called. */
  #leftOut = 0;
  /** Real ms since the still image last changed. */
  #stood = 0;
  /** Real ms that remain of the current pause. */
  #rests = 0;
  /** The time up to which the worker was asked to simulate. */
  #asked = 0;

  /** `changed` is called when there is something new to show, even though playback has not advanced. */
  constructor(
    private readonly port: Port,
    scene: Scenario,
    time: number,
    private readonly changed: () => void,
  ) {
    this.scene = scene;
    this.recording = new Recording(nodesOf(scene.nodes));
    this.begin(scene, time);
  }

  /** Starts a new history, shown from `time` on. */
  begin(scene: Scenario, time: number): void {
    this.scene = scene;
    this.recording = new Recording(nodesOf(scene.nodes));
    this.time = time;
    this.error = undefined;
    this.startsAt = 0;
    this.stopsAt = Number.POSITIVE_INFINITY;
    this.marks = [];
    this.silence = 0;
    this.#goesOnFrom = undefined;
    this.#history++;
    this.#steps = false;
    this.#stepsFrom = undefined;
    this.#asked = time + LOOKAHEAD_MS;
    this.port.postMessage({ ask: 'begin', history: this.#history, scene, until: this.#asked });
  }

  /** Applies one or more user actions, in order, at the current playback position. */
  act(...acts: readonly DistributiveOmit<Act, 'at'>[]): void {
    // Acting discards all later actions.
    const before = this.scene.acts.filter((other) => other.at <= this.time);
    const last = before.at(-1)?.at;
    // If messages are delivered by hand, each action takes effect before the next, however fast the user clicks.
    const at = this.scene.byHand && last !== undefined ? Math.max(this.time, last + SETTLE_TIME_MS) : this.time;
    this.begin({ ...this.scene, acts: [...before, ...acts.map((act) => ({ ...act, at }) as Act)] }, at);
  }

  /** Starts the counterexample search with this rule removed, unless its result is already known. */
  search(without: string | undefined): void {
    if (!this.ways.has(without)) this.port.postMessage({ ask: 'search', history: this.#history, without });
  }

  /** Plays to the next mark and stops there, skipping long idle periods. */
  goOn(): void {
    this.isPlaying = true;
    this.#rests = 0;
    this.#goesOnFrom = this.time;
    this.#leftOut = 0;
  }

  /** Advances playback by `ms` of real time. Returns true if the display has changed. */
  pass(ms: number): boolean {
    if (!this.isPlaying) {
      this.#goesOnFrom = undefined;
      return false;
    }
    this.#rests -= ms;
    if (this.#rests > 0) return false;
    const next = this.inSteps ? this.#leap(ms) : this.#restful(this.#withoutSilence(this.time + (ms * this.speed) / 1000));
    if (next === undefined) return false;
    const before = this.time;
    const from = this.#goesOnFrom;
    const stop = Math.min(this.stopsAt, (from !== undefined && this.marks.find((at) => at > from)) || Number.POSITIVE_INFINITY);
    this.#show(Math.max(before, Math.min(next, this.recording.end, stop)));
    if (this.time >= stop) {
      this.isPlaying = false;
      this.silence = this.#leftOut;
    }
    return this.time > before || !this.isPlaying;
  }

  /** Returns `next` or, during `goOn`, a time shortly before the next event if that event is far away. */
  #withoutSilence(next: number): number {
    if (this.#goesOnFrom === undefined) return next;
    const event = Math.min(this.recording.after(this.time), this.recording.end);
    if (event - this.time < (IDLE_SKIP.longest * this.speed) / 1000) return next;
    const soon = event - (IDLE_SKIP.rest * this.speed) / 1000;
    this.#leftOut += soon - this.time;
    return soon;
  }

  /** Limits `next` to the next arrival of messages, and starts a pause there. */
  #restful(next: number): number {
    if (this.#goesOnFrom === undefined || this.speed > ARRIVAL_PAUSE.upTo) return next;
    const arrival = this.recording.arrival(this.time, Math.min(next, this.recording.end));
    if (arrival !== undefined) this.#rests = ARRIVAL_PAUSE.for;
    return arrival ?? next;
  }

  /**
   * Returns the next event to show in reduced-motion mode, once it is due. Of events that are close together at the current speed, returns
   * the last.
   */
  #leap(ms: number): number | undefined {
    this.#stood += ms;
    if (this.#stood < STILL_IMAGE_MS) return undefined;
    this.#stood = 0;
    const near = Math.min(this.time + (MERGE_WINDOW_MS * this.speed) / 1000, this.recording.end);
    let next = this.recording.after(this.time);
    for (let later = next; later <= near; later = this.recording.after(later)) next = later;
    return next;
  }

  /** Steps to the next non-routine event. */
  step(): void {
    this.isPlaying = false;
    if (this.time >= this.stopsAt) return;
    const from = this.#stepsFrom ?? this.time;
    const next = this.recording.after(this.time);
    const isKnown = next <= this.recording.end;
    // The worker may not have replied yet, so never move backwards.
    this.#show(isKnown ? next : Math.max(this.time, this.recording.end));
    this.#steps = !isKnown;
    if (isKnown) this.silence = next - from;
    else this.#stepsFrom = from;
  }

  /** Steps back to the previous non-routine event. */
  back(): void {
    this.isPlaying = false;
    if (this.time > this.startsAt) this.#show(Math.max(this.startsAt, this.recording.before(this.time)));
  }

  seek(time: number): void {
    this.#show(Math.max(this.startsAt, Math.min(time, this.recording.end)));
  }

  #show(time: number): void {
    this.time = time;
    this.silence = 0;
    this.#steps = false;
    this.#stepsFrom = undefined;
    this.#askFor();
  }

  #askFor(): void {
    const isSilent = (this.#steps || this.#goesOnFrom !== undefined) && this.recording.after(this.time) > this.recording.end;
    const wanted = this.time + Math.max(isSilent ? IDLE_LOOKAHEAD_MS : LOOKAHEAD_MS, this.speed / 4);
    if (this.recording.violation !== undefined || this.error !== undefined || this.#asked > this.recording.end || wanted <= this.#asked)
      return;
    this.#asked = wanted;
    this.port.postMessage({ ask: 'run', history: this.#history, until: wanted });
  }

  /** Reports that the worker could not be started. */
  fail(why: string): void {
    this.error = why;
    this.changed();
  }

  /** Handles a response from the worker. */
  hear({ history, update, error, found }: Answer): void {
    if (found !== undefined) {
      this.ways.set(found.without, found.way);
      return this.changed();
    }
    if (history !== this.#history) return;
    this.error = error;
    if (update !== undefined) {
      this.recording.add(update);
      // The simulated clock counts whole µs, so it may stop slightly before the requested time.
      this.#asked = this.recording.end;
    }
    if (this.#steps) this.step();
    this.changed();
  }
}

type DistributiveOmit<T, Key extends PropertyKey> = T extends unknown ? Omit<T, Key> : never;
