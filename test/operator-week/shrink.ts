import type { History } from './history.js';

/** The properties that a history cannot do without. */
const REQUIRED = [
  'do',
  'name',
  'node',
  'nodes',
  'groups',
  'ms',
  'afterEvents',
  'resource',
  'copies',
  'of',
  'restored',
  'emptied',
  'order',
  'pauseMs',
];

/** Yields the variants of a JSON value that lack one optional property or one item of a list, at any depth. */
function* smallerThan(value: unknown): Generator<unknown> {
  if (Array.isArray(value)) {
    if (value.length > 1) for (const i of value.keys()) yield value.toSpliced(i, 1);
    for (const [i, item] of value.entries()) for (const smaller of smallerThan(item)) yield value.with(i, smaller);
  } else if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value);
    for (const [i, [key, item]] of entries.entries()) {
      if (!REQUIRED.includes(key) && !(key === 'group' && typeof item === 'object')) yield Object.fromEntries(entries.toSpliced(i, 1));
      for (const smaller of smallerThan(item)) yield { ...value, [key]: smaller };
    }
  }
}

/** Returns true if the groups and roles of a deployment name only its nodes. */
const isConsistent = ({ deployment: { nodes, roles = {}, groups } }: History): boolean =>
  [...Object.keys(roles), ...groups.flatMap(({ members = [], election = [] }) => [...members, ...election])].every((node) =>
    nodes.includes(node),
  );

/** Looks for a smaller history for which `fails` still holds: first fewer steps, then a simpler deployment, then simpler steps. */
export const shrink = async (history: History, fails: (smaller: History) => Promise<boolean>): Promise<History> => {
  let best = history;
  const attempt = async (smaller: History): Promise<boolean> => {
    const isKept = isConsistent(smaller) && (await fails(smaller));
    if (isKept) best = smaller;
    return isKept;
  };
  const dropSteps = async (largest: number): Promise<void> => {
    for (let size = largest; size >= 1; size >>= 1)
      for (let at = 0; at < best.steps.length;) if (!(await attempt({ ...best, steps: best.steps.toSpliced(at, size) }))) at += size;
  };
  const simplify = async (variantsOf: (history: History) => readonly History[]): Promise<void> => {
    for (let at = 0; at < variantsOf(best).length;) if (!(await attempt(variantsOf(best)[at]!))) at++;
  };
  await dropSteps(Math.max(1, best.steps.length >> 1));
  await simplify((each) => [...smallerThan(each.deployment)].map((deployment) => ({ ...each, deployment }) as History));
  await simplify((each) => [...smallerThan(each.steps)].map((steps) => ({ ...each, steps }) as History));
  return best;
};
