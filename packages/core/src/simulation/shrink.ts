import { calm } from './simulated-network.js';
import { HISTORY_DEFAULTS, type History, type Run } from './simulation-types.js';

/** The result of shrinking: a simpler history that violates the same invariant as the original. */
export interface Shrunk {
  readonly history: History;
  readonly run: Run;
  /** The number of histories tried. */
  readonly tried: number;
}

/**
 * Shrinks a failing history by delta debugging: searches for one that fails in the same way but is shorter, or has fewer faults, fewer
 * clients or a calm network. (Zeller and Hildebrandt, Simplifying and Isolating Failure-Inducing Input, 2002)
 *
 * `run` runs a history. It should yield to the event loop, or V8 keeps the worlds of all histories in memory. `shouldContinue` is called before each
 * history, and stops the search by returning false.
 */
export const shrink = async (
  history: History,
  failed: Run,
  run: (history: History) => Run | Promise<Run>,
  shouldContinue: () => boolean,
): Promise<Shrunk> => {
  let best: Shrunk = { history: { ...history, plan: failed.plan }, run: failed, tried: 0 };
  let tried = 0;
  const attempt = async (change: Partial<History>): Promise<boolean> => {
    if (!shouldContinue()) return false;
    tried++;
    const candidate = { ...best.history, ...change };
    const outcome = await run(candidate);
    if (!sameFailure(outcome, failed)) return false;
    best = { history: candidate, run: outcome, tried };
    return true;
  };
  for (let before: Shrunk | undefined; before !== best && shouldContinue();) {
    before = best;
    await shorten(best, attempt);
    await removeFaults(() => best.history.plan ?? [], attempt);
    for (let clients = 1; clients < (best.history.clients ?? HISTORY_DEFAULTS.clients); clients++) if (await attempt({ clients })) break;
    if (best.history.network !== undefined && best.history.network !== calm) await attempt({ network: calm });
  }
  return { ...best, tried };
};

type Attempt = (change: Partial<History>) => Promise<boolean>;

const sameFailure = ({ verdict }: Run, { verdict: wanted }: Run): boolean =>
  verdict.verdict === 'violated' && wanted.verdict === 'violated' && verdict.invariant === wanted.invariant;

/**
 * When shrinking tries to end a failing history earlier, the new duration must be at most this fraction of the current one. Smaller gains
 * are not tried.
 */
const MAX_SHRUNK_DURATION_RATIO = 0.9;

/** Tries to end the history at the violation, or else at half or three quarters of its duration. */
const shorten = async ({ history, run }: Shrunk, attempt: Attempt): Promise<void> => {
  const { duration, plan = [] } = { ...HISTORY_DEFAULTS, ...history };
  const end = run.verdict.verdict === 'violated' ? Math.ceil(run.verdict.at) : duration;
  for (const shorter of [end, Math.ceil(duration / 2), Math.ceil((duration * 3) / 4)])
    if (
      shorter <= duration * MAX_SHRUNK_DURATION_RATIO &&
      (await attempt({ duration: shorter, plan: plan.filter(({ at }) => at < shorter) }))
    )
      return;
};

/** Removes halves of the fault plan, then quarters, down to single faults, keeping each removal with which the history still fails. */
const removeFaults = async (plan: () => NonNullable<History['plan']>, attempt: Attempt): Promise<void> => {
  for (let size = Math.ceil(plan().length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let at = 0; at < plan().length;) if (!(await attempt({ plan: [...plan().slice(0, at), ...plan().slice(at + size)] }))) at += size;
};
