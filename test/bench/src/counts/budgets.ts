export const CHECK_NAMES = ['executions', 'groups', 'large', 'lone', 'import', 'shared-logs'] as const;
export type CheckName = (typeof CHECK_NAMES)[number];

/** The upper limit of each count. Lower a budget when its count has dropped for good. A count without one is only reported. */
export const BUDGETS = {
  'duration of a slow call, in executions of its command': 1.4,
  'write system calls per command, with 100 groups': 0.25,
  'CPU time of a 1 MB write, relative to the bare loop': 7,
  'CPU time of a lone command, relative to the bare loop': 2.2,
  'files loaded by importing synod, its TCP transport and its file storage': 578,
  'CPU time per command of 1,024 partitions on 8 logs, relative to 8 groups': undefined,
} as const;

export type Counts = Partial<Record<keyof typeof BUDGETS, number>>;
