import { BatchExecutor } from '../batch-executor.js';
import type { Executor, ExecutorParts } from '../executor.js';
import { EXACT_FORMAT } from '../log/entry.js';
import type { MachineCall } from '../machine-call.js';
import { rulesOfFormat } from './format-rules.js';
import { LegacyExecutor } from './legacy-executor.js';

/** Creates the executor for the slots of a log format. */
export const executorFor = (format: number, parts: ExecutorParts): Executor =>
  rulesOfFormat(format).throwsAreResults ? new BatchExecutor(parts) : new LegacyExecutor(parts, format);

/** Creates the executor that replays a recorded batch, which may precede the last format change. */
export const executorOfCall = ({ rules }: MachineCall, parts: ExecutorParts): Executor =>
  rules === undefined ? new BatchExecutor(parts) : new LegacyExecutor(parts, rules === 'exact' ? EXACT_FORMAT : 1);
