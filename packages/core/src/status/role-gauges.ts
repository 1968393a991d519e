import type { ObstacleDiagnosis } from './diagnosis-codes.js';

/**
 * The status values (gauges) that a role publishes for monitoring: plain fields that it overwrites, or getters defined with `exposeGauges`.
 * Operator tools know the fields listed here, which mean the same as in `GroupStatus`.
 */
export interface RoleGauges {
  leader?: string | undefined;
  ballot?: string | undefined;
  chosen?: number | undefined;
  applied?: number | undefined;
  /** Human-readable reason why the role cannot decide anything at present. */
  obstacle?: string | undefined;
  obstacleDiagnosis?: ObstacleDiagnosis | undefined;
  [detail: string]: unknown;
}

/** The status values (gauges) that each role of a group publishes, by role name. */
export type Gauges = Readonly<Record<string, Readonly<RoleGauges>>>;
