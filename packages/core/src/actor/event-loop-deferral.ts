/*
 * Defers work to a microtask or to the next iteration of the event loop. Node runs microtasks after every `setImmediate` callback and every
 * timer. With a callback per group, each group's messages would be handled and sent separately, with their own frames and system calls, so
 * all work of one iteration shares one callback here. The work must not throw.
 */

type Work = () => void;

/**
 * Node's `setImmediate`; undefined in browsers. It is preferred to a timer, which would sleep first and so lose the CPU on a busy machine.
 */
const { setImmediate } = globalThis as { readonly setImmediate?: (run: Work) => unknown };

/** True if the platform can run work in the next iteration of the event loop. */
export const HAS_NEXT_ITERATION = setImmediate !== undefined;

/** Max time in ms that consecutive microtasks may run before yielding to the event loop. */
const MAX_MICROTASK_RUN_MS = 5;
/** Number of consecutive microtasks after which the clock is read, to check whether they are starving the event loop. */
const MAX_UNTIMED_MICROTASKS = 64;

/** A resolved promise for scheduling microtasks: calling its `then` costs a third of Node's `queueMicrotask`. */
const RESOLVED = Promise.resolve();

let microtasksInARow = 0;
let timedSince = 0;
let isInTimer = false;
let isIterationRequested = false;
let nextWork: Work[] = [];
/** Callbacks that were meant to run as microtasks but must wait for the next event-loop iteration, in call order. */
let postponed: Work[] = [];

const runIteration = (): void => {
  const due = nextWork;
  isIterationRequested = false;
  microtasksInARow = 0;
  nextWork = [];
  if (postponed.length > 0) {
    for (const work of postponed) RESOLVED.then(work);
    postponed = [];
  }
  for (const work of due) work();
};

const requestIteration = (): void => {
  if (isIterationRequested) return;
  isIterationRequested = true;
  setImmediate?.(runIteration);
};

/**
 * Runs `work` in the next iteration of the event loop, after all readable sockets have been read. Call it only if the platform has
 * `setImmediate` (`HAS_NEXT_ITERATION`).
 */
export const inNextIteration = (work: Work): void => {
  nextWork.push(work);
  requestIteration();
};

/**
 * Returns true if microtasks have starved the event loop for too long. Calls to a local node, and replies between nodes of one process,
 * form chains of microtasks. Until such a chain ends, no timer, signal or socket is served, nor any node that has yielded to the event loop
 * with messages still queued.
 */
const isStarving = (): boolean => {
  if (++microtasksInARow < MAX_UNTIMED_MICROTASKS) return false;
  const now = performance.now();
  if (microtasksInARow === MAX_UNTIMED_MICROTASKS) {
    timedSince = now;
    requestIteration();
  }
  return now - timedSince > MAX_MICROTASK_RUN_MS;
};

/**
 * Runs `work` in a microtask, in call order. The work is postponed to the next event-loop iteration if it is requested from a timer
 * callback (`runTimer`), or if microtasks are starving the event loop.
 */
export const inMicrotask = (work: Work): void => {
  if (HAS_NEXT_ITERATION && (isInTimer || postponed.length > 0 || isStarving())) {
    postponed.push(work);
    requestIteration();
  } else RESOLVED.then(work);
};

/**
 * Runs a timer's callback, and postpones the microtasks that it requests to the next event-loop iteration. The messages of all timers that
 * are due together are thus handled in one batch.
 */
export const runTimer = (work: Work): void => {
  const outer = isInTimer;
  isInTimer = true;
  work();
  isInTimer = outer;
};
