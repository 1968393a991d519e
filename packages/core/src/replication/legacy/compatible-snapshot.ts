import { RefusedError } from '../../errors.js';
import { encodeData } from '../values/compatible-data-encoding.js';
import { classify, contentsOf } from '../values/container-contents.js';
import { detach } from '../values/detach.js';
import { writePages } from '../values/entry-pages.js';
import { isObject, OwnedObject } from '../values/owned-object.js';

/**
 * Returns a snapshot in the encoding of earlier releases, or undefined if that encoding cannot represent the value exactly. It serves
 * protocols whose logs have no format version, where a node cannot know that all its peers can read the newer, streamed encoding. The
 * snapshot is encoded eagerly.
 */
export const compatibleSnapshot = (root: unknown, isEntries: boolean): Iterable<Uint8Array> | undefined => {
  try {
    if (!isEntries) return encodeData(detach(root));
    return areIndependent(root as object) ? writePages(detach(root) as Map<string, unknown>) : undefined;
  } catch (error) {
    // The value is nested too deeply for the encoding of earlier releases, or has a view that it lacks.
    if (error instanceof RefusedError) return undefined;
    throw error;
  }
};

/** Returns true if all keys are well-formed strings, and no object is reachable from two entries. */
const areIndependent = (entries: object): boolean => {
  const { keys = [], values } = contentsOf(entries, classify(entries) as never);
  if (!keys.every((key) => typeof key === 'string' && key.isWellFormed())) return false;
  const entryOf = new Map<object, number>();
  return values.every((value, entry) => {
    const unvisited = [value];
    while (unvisited.length > 0) {
      const part = unvisited.pop();
      if (!isObject(part)) continue;
      if (OwnedObject.mayBeShared(part)) {
        const first = entryOf.get(part);
        if (first === entry) continue;
        if (first !== undefined) return false;
        entryOf.set(part, entry);
      }
      const kind = classify(part);
      if (typeof kind === 'string') continue;
      const contents = contentsOf(part, kind);
      for (const inner of contents.values.concat(contents.keys)) if (isObject(inner)) unvisited.push(inner);
    }
    return true;
  });
};
