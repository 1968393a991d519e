import * as fc from 'fast-check';
import { NO_STATE, type RegisterState } from '../../../../packages/core/src/consensus/register/state.js';
import { VersionAllocator } from '../../../../packages/core/src/consensus/register/version-allocator.js';

export const PROPOSERS = ['a', 'b', 'c'];
export const versions = new VersionAllocator({ termOf: () => 0, in: () => ({ proposers: PROPOSERS }) });
export const round = fc.integer({ min: 1, max: 2 ** 40 });
export const ballot = fc.record({ round, node: fc.constantFrom(...PROPOSERS) });
export const bytes = fc.uint8Array({ maxLength: 50 });

export const state: fc.Arbitrary<RegisterState> = fc
  .array(fc.tuple(ballot, fc.option(bytes, { nil: undefined })), { maxLength: 30 })
  .map((changes) =>
    changes
      .map(([at, value]) => ({ version: versions.versionAt(at), value }))
      .toSorted((one, other) => one.version - other.version)
      .filter(({ version }, i, all) => version !== all[i - 1]?.version)
      .reduce((made: RegisterState, { version, value }) => versions.stateAfterChange(made, value, version), NO_STATE),
  );
