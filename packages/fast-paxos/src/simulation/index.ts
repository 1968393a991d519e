export { fastQuorumValid } from '../invariants/fast-quorum-valid.js';
export { fastPaxosCoverage } from '../log/invariants/coverage.js';
export { type FastPaxosInvariantsOptions, fastPaxosInvariants } from '../log/invariants/index.js';
export { type FastSynodInvariantsOptions, fastSynodCoverage, fastSynodInvariants } from '../synod/invariants/index.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { fastPaxosStage } from './playground-adapter.js';
