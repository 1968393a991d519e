import { ConfigurationError, type Logger, type Node, type NodeEvent, service, tracing } from '@synod/core';
import { type EventView, eventPolicyOf } from '@synod/core/internal/text';
import type { TracedEvent } from '@synod/core/tracing';
import { ContainerModule } from 'inversify';
import { firstValueFrom, race, type Subscription, timer } from 'rxjs';
import { eventText } from '../text/event-text.js';
import type { NodeTextEvent } from './format.js';
import { IncidentDetector } from './incident-detector.js';
import { RotatingTraceFile } from './rotating-trace-file.js';
import { serializeTrace, serializeTraceAsync, traceHeaderOf } from './serialize-trace.js';
import { TraceBuffer } from './trace-buffer.js';
import { TraceFiles } from './trace-files.js';

/** Options of `recorder`. */
export interface RecorderOptions {
  /**
   * A dedicated directory to which the trace is written at an incident. Without one the trace stays in memory, from where `synod record`
   * can fetch it.
   */
  readonly directory?: string;
  /** Max size of the trace in memory, in bytes. Default: 4 MB, which holds minutes of activity for most stores. */
  readonly memory?: number;
  /** True to record the payloads of callers' commands too, if they are short. */
  readonly payloads?: boolean;
}

const DEFAULT_MEMORY_BYTES = 4 << 20;
const MIN_MEMORY_BYTES = 1 << 20;
/** Min time in ms between two trace files. A recurring problem is already captured in the first. */
const MIN_SAVE_INTERVAL_MS = 120_000;

/** Max time in ms that a stop waits for the disk. A file that remains is saved as a trace at the next start. */
const STOP_TIMEOUT_MS = 2_000;

/** The recorder of each node, so that the node's admin server can find it. */
const recorders = new WeakMap<Node, FlightRecorder>();

export const recorderOf = (node: Node): FlightRecorder | undefined => recorders.get(node);

/**
 * A node part that adds a flight recorder: it retains the last minutes of the node's trace in bounded memory. Throws `ConfigurationError`
 * (`BAD_OPTION`).
 */
export const recorder = ({ directory, memory = DEFAULT_MEMORY_BYTES, payloads = false }: RecorderOptions = {}): ContainerModule => {
  if (!(memory >= MIN_MEMORY_BYTES))
    throw new ConfigurationError('BAD_OPTION', `recorder: memory is ${memory}; it must be ${MIN_MEMORY_BYTES} bytes or more`);
  const recording = service((node, logger) => {
    const files = directory === undefined ? undefined : new TraceFiles(directory, node.id);
    const instance = new FlightRecorder(node, logger, new TraceBuffer(memory, payloads), files);
    recorders.set(node, instance);
    return { start: async () => instance.start(), stop: () => instance.stop() };
  });
  const tracingPart = tracing(payloads ? 'rules' : 'samples');
  return new ContainerModule((options) => {
    tracingPart.load(options);
    recording.load(options);
  });
};

const toTextEvent = (self: string, nodeEvent: NodeEvent): TracedEvent & NodeTextEvent => {
  const { event: of, group, status, node: other } = nodeEvent as EventView;
  return {
    ...{ at: performance.now(), node: self, event: 'says', of, text: eventText(nodeEvent, self) },
    ...(group !== undefined && { group }),
    ...(typeof status === 'string' && { status }),
    ...(typeof other === 'string' && { other }),
  };
};

/** A node's flight recorder: buffers its trace in memory, and writes it to a file at an incident. */
export class FlightRecorder {
  readonly #startedAt = Date.now();
  readonly #incidentDetector = new IncidentDetector((why) => void this.#write(why));
  readonly #stopped = new AbortController();
  #subscriptions: readonly Subscription[] = [];
  readonly #runningFile: RotatingTraceFile | undefined;
  #writing: Promise<void> | undefined;
  #lastWriteAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly node: Node,
    private readonly logger: Logger,
    private readonly buffer: TraceBuffer,
    private readonly files: TraceFiles | undefined,
  ) {
    // Append rare trace events, such as elections, to a file that survives a crash. Skip this if command payloads are recorded, since
    // frequent events, such as votes, would then be appended too.
    if (files !== undefined && !buffer.keepsPayloads)
      this.#runningFile = new RotatingTraceFile(files.runningPath, () => traceHeaderOf(this.node, this.#startedAt, undefined));
  }

  start(): void {
    const { node, buffer } = this;
    this.#saveLeftoverTrace();
    buffer.onLine = (json) => this.#runningFile?.add(json);
    this.#subscriptions = [
      node.trace$.subscribe((event) => buffer.add(event)),
      node.events$.subscribe((event) => {
        if (eventPolicyOf(event).isRepeating) return;
        buffer.add(toTextEvent(node.id, event));
        this.#incidentDetector.onEvent(event as EventView);
      }),
      // Write synchronously, because programs exit immediately when their node has failed.
      node.failure$.subscribe(({ message }) => this.#writeSync(`node ${node.id} failed: ${message}`)),
    ];
  }

  async stop(): Promise<void> {
    for (const subscription of this.#subscriptions) subscription.unsubscribe();
    this.#incidentDetector.stop();
    this.#stopped.abort();
    this.buffer.onLine = undefined;
    const filesClosed = Promise.all([this.#runningFile?.end(), this.#writing]);
    await firstValueFrom(race(filesClosed, timer(STOP_TIMEOUT_MS)));
  }

  /**
   * If the previous process was killed, turns the file to which it was appending its rare events into a regular saved trace, so that it can
   * be examined.
   */
  #saveLeftoverTrace(): void {
    const leftover = this.#runningFile?.takeLeftover();
    if (leftover === undefined) return;
    try {
      this.files?.writeSync([leftover]);
    } catch (error) {
      this.logger.warn(`could not keep the trace of the previous process of node ${this.node.id}: ${(error as Error).message}`);
    }
  }

  /** Readers of the saved, gzipped trace files, oldest first. */
  get savedTraces(): readonly (() => AsyncIterable<Uint8Array>)[] {
    const { files } = this;
    return files?.names.map((name) => () => files.read(name)) ?? [];
  }

  currentTrace(): AsyncIterable<string> {
    return serializeTraceAsync(traceHeaderOf(this.node, this.#startedAt, undefined), this.buffer);
  }

  async #write(why: string): Promise<void> {
    const { files, logger } = this;
    if (files === undefined || this.#writing !== undefined || performance.now() - this.#lastWriteAt < MIN_SAVE_INTERVAL_MS) return;
    this.#lastWriteAt = performance.now();
    this.#writing = files
      .write(serializeTraceAsync(traceHeaderOf(this.node, this.#startedAt, why), this.buffer), this.#stopped.signal)
      .then((path) => logger.info(`wrote a trace to ${path}: ${why}`))
      .catch((error: Error) => {
        if (!this.#stopped.signal.aborted) logger.warn(`could not write the trace: ${error.message}`);
      });
    await this.#writing;
    this.#writing = undefined;
  }

  #writeSync(why: string): void {
    try {
      this.files?.writeSync(serializeTrace(traceHeaderOf(this.node, this.#startedAt, why), this.buffer));
      this.#runningFile?.endSync();
    } catch (error) {
      this.logger.warn(`could not write the trace: ${(error as Error).message}`);
    }
  }
}
