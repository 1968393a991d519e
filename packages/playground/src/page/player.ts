import { Recording } from '../history/recording.js';
import { type Act, nodesOf, type Scenario, type UntimedAct } from '../history/scenario.js';
import type { SearchResult } from '../rule-challenges/counterexample-search.js';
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
 * Timing of reduced-motion playback, which is a series of still images: how long each image is shown, and the window within which events
 * are merged into one image. Both are in ms of real time.
 */
const [STILL_IMAGE_MS, MERGE_WINDOW_MS] = [2000, 500];

/**
 * When messages arrive, playback pauses for `for` real ms so that their effects can be seen. This applies only at speeds of up to `upTo`
 * simulated ms per second.
 */
const ARRIVAL_PAUSE = { for: 800, upTo: 30 };

/** Playback skips idle periods: one that would take more than `longest` real ms to play is shortened to `rest` real ms. */
const IDLE_SKIP = { longest: 600, rest: 150 };

/** Simulated ms by which the simulation runs ahead of playback while nothing is happening in the cluster. */
const IDLE_LOOKAHEAD_MS = 1_000;

/**
 * Playback controller of a simulation. It moves through the recording, and asks the worker to simulate further as it nears the end. A user
 * action at an earlier time starts a new run with the same past.
 */
export class Player {
  scene: Scenario;
  recording: Recording;
  /** The playback position: the moment that the page shows, in simulated ms since the run started. */
  time = 0;
  speed: number = SPEEDS[1];
  isPlaying = false;
  /** True in reduced-motion mode: playback jumps from event to event, without animation. */
  isReducedMotion = false;
  /** The earliest simulated time in ms that playback can show. Before it, the simulation only sets up the cluster. */
  startsAt = 0;
  /** The latest simulated time in ms that playing or stepping can reach, such as the end of a lesson. */
  stopsAt = Number.POSITIVE_INFINITY;
  /** The times at which playback stops for the user to read something, such as a caption. `playToNextMark` plays to the next one. */
  marks: readonly number[] = [];
  /** The simulated ms without events that playback jumped over during the last single step, or the last `playToNextMark`. */
  skippedMs = 0;
  error: string | undefined;
  /** The results of the searches for a counterexample (two chosen values), keyed by the name of the removed Paxos rule. */
  readonly searchResults = new Map<string | undefined, SearchResult>();
  #historyId = 0;
  /** True if the user has stepped forward, but the worker has not yet simulated as far as the next event. */
  #isStepPending = false;
  /** The playback position from which the user stepped forward. Set only while the worker has yet to simulate the next event. */
  #stepStartedAt: number | undefined;
  /**
   * The playback position at which `playToNextMark` was called. While it is set, playback skips idle periods, and stops at the first time
   * in `marks` after this position.
   */
  #playStartedAt: number | undefined;
  /** The simulated ms of idle time that playback has jumped over since `playToNextMark` was called. */
  #skippedSoFarMs = 0;
  /** Real ms for which the current still image has been shown. Used in reduced-motion mode, where playback is a series of still images. */
  #stillImageAgeMs = 0;
  /** Real ms that remain of the automatic pause that playback makes when messages arrive, so that the user can see their effects. */
  #pauseRemainingMs = 0;
  /** The time up to which the worker was asked to simulate. */
  #requestedUntil = 0;

  /**
   * Creates a player that shows `scene` from `time` on. `changed` is called when the page must re-render although playback has not
   * advanced, as when the worker reports an error.
   */
  constructor(
    private readonly port: Port,
    scene: Scenario,
    time: number,
    private readonly changed: () => void,
  ) {
    this.scene = scene;
    this.recording = new Recording(nodesOf(scene.nodes));
    this.start(scene, time);
  }

  /** Starts a new simulation run, shown from `time` on. */
  start(scene: Scenario, time: number): void {
    this.scene = scene;
    this.recording = new Recording(nodesOf(scene.nodes));
    this.time = time;
    this.error = undefined;
    this.startsAt = 0;
    this.stopsAt = Number.POSITIVE_INFINITY;
    this.marks = [];
    this.skippedMs = 0;
    this.#playStartedAt = undefined;
    this.#historyId++;
    this.#isStepPending = false;
    this.#stepStartedAt = undefined;
    this.#requestedUntil = time + LOOKAHEAD_MS;
    this.port.postMessage({ ask: 'begin', history: this.#historyId, scene, until: this.#requestedUntil });
  }

  /** Adds user actions, such as a proposal or a crash, to the scenario at the playback position, and reruns the simulation with them. */
  addActions(...acts: readonly UntimedAct[]): void {
    // A new action rewrites the future, so keep only the earlier actions up to the playback position.
    const before = this.scene.acts.filter((other) => other.at <= this.time);
    const last = before.at(-1)?.at;
    // If messages are delivered by hand, each action takes effect before the next, however fast the user clicks.
    const at = this.scene.byHand && last !== undefined ? Math.max(this.time, last + SETTLE_TIME_MS) : this.time;
    this.start({ ...this.scene, acts: [...before, ...acts.map((act) => ({ ...act, at }) as Act)] }, at);
  }

  /**
   * Starts the search for a counterexample (two chosen values) with the Paxos rule `without` removed, unless its result is already known.
   */
  searchCounterexample(without: string | undefined): void {
    if (!this.searchResults.has(without)) this.port.postMessage({ ask: 'search', history: this.#historyId, without });
  }

  /** Plays to the next time in `marks`, where there is something to read, and stops there. Long idle periods are skipped. */
  playToNextMark(): void {
    this.isPlaying = true;
    this.#pauseRemainingMs = 0;
    this.#playStartedAt = this.time;
    this.#skippedSoFarMs = 0;
  }

  /** Advances playback by `ms` of real time. Returns true if the display has changed. */
  advance(ms: number): boolean {
    if (!this.isPlaying) {
      this.#playStartedAt = undefined;
      return false;
    }
    this.#pauseRemainingMs -= ms;
    if (this.#pauseRemainingMs > 0) return false;
    const next = this.isReducedMotion
      ? this.#nextStillImage(ms)
      : this.#pauseAtArrival(this.#skipIdle(this.time + (ms * this.speed) / 1000));
    if (next === undefined) return false;
    const before = this.time;
    const from = this.#playStartedAt;
    const stop = Math.min(this.stopsAt, (from !== undefined && this.marks.find((at) => at > from)) || Number.POSITIVE_INFINITY);
    this.#moveTo(Math.max(before, Math.min(next, this.recording.end, stop)));
    if (this.time >= stop) {
      this.isPlaying = false;
      this.#playStartedAt = undefined;
      this.skippedMs = this.#skippedSoFarMs;
    }
    return this.time > before || !this.isPlaying;
  }

  /**
   * Returns the playback position to advance to: normally `next`, but during `playToNextMark` a time shortly before the next event, if that
   * event is far away.
   */
  #skipIdle(next: number): number {
    if (this.#playStartedAt === undefined) return next;
    const event = Math.min(this.recording.nextChangeAfter(this.time), this.recording.end);
    if (event - this.time < (IDLE_SKIP.longest * this.speed) / 1000) return next;
    const soon = event - (IDLE_SKIP.rest * this.speed) / 1000;
    this.#skippedSoFarMs += soon - this.time;
    return soon;
  }

  /**
   * Returns the next playback position: `next` or, if messages arrive before then, their arrival time. In that case it also starts a short
   * pause, so that the user can see the messages' effects.
   */
  #pauseAtArrival(next: number): number {
    if (this.#playStartedAt === undefined || this.speed > ARRIVAL_PAUSE.upTo) return next;
    const arrival = this.recording.nextArrival(this.time, Math.min(next, this.recording.end));
    if (arrival !== undefined) this.#pauseRemainingMs = ARRIVAL_PAUSE.for;
    return arrival ?? next;
  }

  /**
   * In reduced-motion mode, returns the time of the next event to show, or undefined until the current still image has been shown long
   * enough. Of events that are close together at the current speed, picks the last.
   */
  #nextStillImage(ms: number): number | undefined {
    this.#stillImageAgeMs += ms;
    if (this.#stillImageAgeMs < STILL_IMAGE_MS) return undefined;
    this.#stillImageAgeMs = 0;
    const near = Math.min(this.time + (MERGE_WINDOW_MS * this.speed) / 1000, this.recording.end);
    let next = this.recording.nextChangeAfter(this.time);
    for (let later = next; later <= near; later = this.recording.nextChangeAfter(later)) next = later;
    return next;
  }

  /** Steps to the next non-routine event. */
  step(): void {
    this.isPlaying = false;
    if (this.time >= this.stopsAt) return;
    const from = this.#stepStartedAt ?? this.time;
    const next = this.recording.nextChangeAfter(this.time);
    const isKnown = next <= this.recording.end;
    // If the next event is not simulated yet, move only to the end of what has been simulated, but never backward.
    this.#moveTo(isKnown ? next : Math.max(this.time, this.recording.end));
    this.#isStepPending = !isKnown;
    if (isKnown) this.skippedMs = next - from;
    else this.#stepStartedAt = from;
  }

  /** Moves playback back to the previous event, ignoring periodic messages such as heartbeats. */
  back(): void {
    this.isPlaying = false;
    if (this.time > this.startsAt) this.#moveTo(Math.max(this.startsAt, this.recording.lastChangeBefore(this.time)));
  }

  seek(time: number): void {
    this.#moveTo(Math.max(this.startsAt, Math.min(time, this.recording.end)));
  }

  #moveTo(time: number): void {
    this.time = time;
    this.skippedMs = 0;
    this.#isStepPending = false;
    this.#stepStartedAt = undefined;
    this.#requestLookahead();
  }

  #requestLookahead(): void {
    const isIdle =
      (this.#isStepPending || this.#playStartedAt !== undefined) && this.recording.nextChangeAfter(this.time) > this.recording.end;
    const wanted = this.time + Math.max(isIdle ? IDLE_LOOKAHEAD_MS : LOOKAHEAD_MS, this.speed / 4);
    if (
      this.recording.violation !== undefined ||
      this.error !== undefined ||
      this.#requestedUntil > this.recording.end ||
      wanted <= this.#requestedUntil
    )
      return;
    this.#requestedUntil = wanted;
    this.port.postMessage({ ask: 'run', history: this.#historyId, until: wanted });
  }

  /** Shows `reason` as the page's error. Called if the web worker that runs the simulation could not be started. */
  fail(reason: string): void {
    this.error = reason;
    this.changed();
  }

  /** Handles a response from the simulation's web worker: newly simulated events, an error, or the result of a counterexample search. */
  handleResponse({ history, update, error, found }: Answer): void {
    if (found !== undefined) {
      this.searchResults.set(found.without, found.way);
      return this.changed();
    }
    if (history !== this.#historyId) return;
    this.error = error;
    if (update !== undefined) {
      this.recording.add(update);
      // The simulated clock counts whole µs, so it may stop slightly before the requested time.
      this.#requestedUntil = this.recording.end;
    }
    if (this.#isStepPending) this.step();
    this.changed();
  }
}
