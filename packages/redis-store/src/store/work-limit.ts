import { hasLegacyRules } from './behaviour-version.js';
import { MAX_COMMAND_BYTES, MAX_COMMAND_ELEMENTS } from './limits.js';
import { Failure } from './reply.js';

export interface Extent {
  readonly size: number;
  readonly bytes: number;
}

const NO_ELEMENTS: Extent = { size: 0, bytes: 0 };

export const TOO_MUCH_WORK = new Failure(
  `ERR the command would visit more than ${MAX_COMMAND_ELEMENTS} elements or ${MAX_COMMAND_BYTES >> 30} GiB, which would block all nodes: split it into smaller commands; nothing happened`,
);

/** Thrown when a command would visit too many elements or bytes (`limitWork`). The client gets the error reply `TOO_MUCH_WORK`. */
export class WorkLimitExceeded extends Error {}

/**
 * Throws `WorkLimitExceeded` if a command would visit too many elements or bytes: one that costs its number of arguments times the size of a key
 * could otherwise run for hours on every replica, and again after a restart. Call it before the command writes, with numbers that are equal
 * at every replica. Log entries with legacy behaviour (`behaviour-version.ts`) have no limit.
 */
export const limitWork = ({ size, bytes }: Extent): void => {
  if ((size > MAX_COMMAND_ELEMENTS || bytes > MAX_COMMAND_BYTES) && !hasLegacyRules()) throw new WorkLimitExceeded();
};

export const totalOf = (extents: readonly (Extent | undefined)[]): Extent =>
  extents.reduce<Extent>((sum, each = NO_ELEMENTS) => ({ size: sum.size + each.size, bytes: sum.bytes + each.bytes }), NO_ELEMENTS);

export const repeated = (extent: Extent | undefined, times: number): Extent => {
  const { size, bytes } = extent ?? NO_ELEMENTS;
  return { size: size * times, bytes: bytes * times };
};
