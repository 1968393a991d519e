import type { Logger } from '../../actor/logger.js';
import type { MemoryBudget } from '../../memory/memory-budget.js';
import type { ClosedGroupStatus } from '../../status/closed-status.js';

const NEARLY_FULL_FRACTION = 0.8;
const REPEAT_INTERVAL_MS = 600_000;
const MIB = 1024 * 1024;

/** Logs a warning at intervals while the node's memory budget is nearly full. */
export class MemoryMonitor {
  #nextWarningAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly budget: Pick<MemoryBudget, 'usedBytes' | 'limitBytes'> | undefined,
    private readonly logger: Pick<Logger, 'warn'>,
    private readonly groups: () => readonly Partial<ClosedGroupStatus>[],
  ) {}

  check(now: number): void {
    if (this.budget === undefined || now < this.#nextWarningAt) return;
    const { usedBytes, limitBytes } = this.budget;
    if (usedBytes < NEARLY_FULL_FRACTION * limitBytes) return;
    this.#nextWarningAt = now + REPEAT_INTERVAL_MS;
    const usage = `this node uses ${Math.floor((100 * usedBytes) / limitBytes)}% of its memory budget (${Math.round(limitBytes / MIB)} MiB)`;
    const groups = this.groups();
    const isWitness =
      groups.some(({ truncatedBelow }) => truncatedBelow !== undefined) && groups.every(({ applied }) => applied === undefined);
    const advice = isWitness
      ? 'A witness holds only the log. At that limit, writes may stop while a replica is down. Start the replicas that are down'
      : 'At that limit, commands that add data are refused. Delete data';
    this.logger.warn(`${usage}. ${advice}, or raise the budget`);
  }
}
