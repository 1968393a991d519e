import { BatchExecutor } from '../batch-executor.js';
import type { Executor, ExecutorParts } from '../executor.js';
import { isLegacyFormat } from '../format-rules.js';
import { type Entry, EXACT_FORMAT, formatOf } from '../log/entry.js';
import type { MachineCall } from '../machine-call.js';
import { LegacyExecutor } from './legacy-executor.js';

/** Creates the executor for the slots of a log format. */
export const executorFor = (format: number, parts: ExecutorParts): Executor =>
  isLegacyFormat(format) ? new LegacyExecutor(parts, format) : new BatchExecutor(parts);

/** Returns true if `entry`, as the first to name a format, starts the current rules, so that the older ones need not prepare for it. */
export const startsCurrentRules = (entry: Entry): boolean => !isLegacyFormat(formatOf(entry) ?? 1);

/** Creates the executor that replays a recorded batch, which may precede the last format change. */
export const executorOfCall = ({ rules }: MachineCall, parts: ExecutorParts): Executor =>
  rules === undefined ? new BatchExecutor(parts) : new LegacyExecutor(parts, rules === 'exact' ? EXACT_FORMAT : 1);
