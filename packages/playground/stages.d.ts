import type { ProtocolAdapter } from '@synod/core/internal/simulation';

/** Those of all packages, from simple to difficult: `npm run build` finds them. */
export declare const STAGES: readonly ProtocolAdapter[];
