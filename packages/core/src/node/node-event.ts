/** An event for operators, such as a leader change, a catch-up, a drop, or a refusal with its reason. */
export interface NodeEvent {
  readonly event: string;
  readonly group?: string;
  readonly [detail: string]: unknown;
}
