/*
 * Defers work to a microtask or to the next iteration of the event loop. Node runs microtasks after every `setImmediate` callback and every
 * timer. If each group had its own callback, each would also get its own turn, frames and system calls, so all work of one iteration
 * shares one callback here. The work must not throw.
 */

type Work = () => void;

/** Undefined in browsers. A timer would sleep first, and lose the CPU on a busy machine. */
const { setImmediate } = globalThis as { readonly setImmediate?: (run: Work) => unknown };

/** True if the platform can run work in the next iteration of the event loop. */
export const HAS_NEXT_ITERATION = setImmediate !== undefined;

/** Max time in ms that consecutive microtasks may run before yielding to the event loop. */
const MAX_MICROTASK_RUN_MS = 5;
/** Number of consecutive microtasks after which the elapsed time is checked. */
const MAX_UNTIMED_MICROTASKS = 64;

/** A reaction to this promise is a microtask at a third of the cost of Node's `queueMicrotask`. */
const RESOLVED = Promise.resolve();

let microtasksInARow = 0;
let timedSince = 0;
let isInTimer = false;
let isIterationRequested = false;
/** The work for the next iteration. */
let nextWork: Work[] = [];
/** Microtasks that are postponed until the next iteration, in order. */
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

/** Runs work in the next iteration of the event loop, after all readable sockets have been read. Requires `HAS_NEXT_ITERATION`. */
export const inNextIteration = (work: Work): void => {
  nextWork.push(work);
  requestIteration();
};

/**
 * Returns true if microtasks have starved the event loop for too long. Calls to a local node, and replies between nodes of one process,
 * form chains of microtasks. Until such a chain ends, no timer, signal or socket is served, nor any node that has more work than fits into
 * one turn.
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

/** Runs work in a microtask, in call order. It waits for the next iteration if it comes from `runTimer`, or if the event loop is starving. */
export const inMicrotask = (work: Work): void => {
  if (HAS_NEXT_ITERATION && (isInTimer || postponed.length > 0 || isStarving())) {
    postponed.push(work);
    requestIteration();
  } else RESOLVED.then(work);
};

/** Runs the work of a timer, and postpones the microtasks that it requests. All timers that are due together thus share one turn. */
export const runTimer = (work: Work): void => {
  const outer = isInTimer;
  isInTimer = true;
  work();
  isInTimer = outer;
};
