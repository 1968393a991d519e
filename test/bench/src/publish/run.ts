import type { BenchOptions } from '../options.js';
import type { Point } from './results.js';

/** The services of one run. */
export interface Run extends Pick<BenchOptions, 'seconds' | 'warmup' | 'pairs' | 'bytes' | 'entries' | 'duration' | 'longDuration'> {
  /** Creates an empty data directory. */
  newDirectory(): string;
  /** Records one round of a load. The page shows the median of its rounds. */
  record(point: Point): void;
  /** Runs `work`. If it fails, reports the error and resolves, so that the other systems are still measured. */
  attempt(name: string, work: () => Promise<unknown>): Promise<void>;
}
