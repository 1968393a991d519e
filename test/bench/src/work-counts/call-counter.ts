import { Session } from 'node:inspector/promises';

/**
 * The packages and their dependencies, without the simulated network, disk and scheduler, whose heap is `tinyqueue`. Node's own modules
 * differ between versions.
 */
const COUNTED_FILE = /\/((?:packages|node_modules)\/(?!.*\/(?:packages|node_modules)\/)(?!core\/dist\/simulation\/|tinyqueue\/).*)$/;

/** Counts function calls exactly, with V8's precise coverage. Start it before loading the code to count. */
export class CallCounter {
  private constructor(private readonly session: Session) {}

  static async start(): Promise<CallCounter> {
    const session = new Session();
    session.connect();
    await session.post('Profiler.enable');
    // This mode also disables the optimizing compilers, whose inlining would hide calls depending on timing.
    await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
    return new CallCounter(session);
  }

  /** Returns the calls of each function since the previous `take`, keyed by file, offset and name. */
  async take(): Promise<ReadonlyMap<string, number>> {
    const { result } = await this.session.post('Profiler.takePreciseCoverage');
    const calls = new Map<string, number>();
    for (const { url, functions } of result) {
      const file = COUNTED_FILE.exec(url)?.[1];
      if (file === undefined) continue;
      for (const { functionName, ranges } of functions) {
        const { count, startOffset } = ranges[0]!;
        // V8 generates functions such as `<instance_members_initializer>`, and versions report them differently.
        if (count > 0 && !functionName.startsWith('<')) calls.set(`${file}:${startOffset} ${functionName}`, count);
      }
    }
    return calls;
  }
}
