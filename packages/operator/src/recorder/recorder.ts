import { ConfigurationError, type Logger, type Node, type NodeEvent, service, tracing } from '@synod/core';
import type { TracedEvent } from '@synod/core/tracing';
import { ContainerModule } from 'inversify';
import type { Subscription } from 'rxjs';
import { eventText } from '../event-text.js';
import { isRepeatingStatus } from '../http/recent-events.js';
import { Alarms } from './alarms.js';
import type { NodeTextEvent } from './format.js';
import { RotatingTraceFile } from './rotating-trace-file.js';
import { TraceBuffer } from './trace-buffer.js';
import { TraceFiles } from './trace-files.js';
import { serializeTrace, serializeTraceAsync, traceHeaderOf } from './trace-lines.js';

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

/** The recorder of each node, so that the node's admin server can find it. */
const recorders = new WeakMap<Node, Recorder>();

export const recorderOf = (node: Node): Recorder | undefined => recorders.get(node);

/**
 * A node part that adds a flight recorder: it retains the last minutes of the node's trace in bounded memory. Throws `ConfigurationError`
 * (`BAD_OPTION`).
 */
export const recorder = ({ directory, memory = DEFAULT_MEMORY_BYTES, payloads = false }: RecorderOptions = {}): ContainerModule => {
  if (!(memory >= MIN_MEMORY_BYTES))
    throw new ConfigurationError('BAD_OPTION', `recorder: memory is ${memory}; it must be ${MIN_MEMORY_BYTES} bytes or more`);
  const recording = service((node, logger) => {
    const files = directory === undefined ? undefined : new TraceFiles(directory, node.id);
    const made = new Recorder(node, logger, new TraceBuffer(memory, payloads), files);
    recorders.set(node, made);
    return { start: async () => made.start(), stop: () => made.stop() };
  });
  const rules = tracing(payloads ? 'rules' : 'samples');
  return new ContainerModule((options) => {
    rules.load(options);
    recording.load(options);
  });
};

const saidBy = (self: string, told: NodeEvent): TracedEvent & NodeTextEvent => {
  const { event: of, group, status, node: other } = told;
  return {
    ...{ at: performance.now(), node: self, event: 'says', of, text: eventText(told, self) },
    ...(group !== undefined && { group }),
    ...(typeof status === 'string' && { status }),
    ...(typeof other === 'string' && { other }),
  };
};

/** A node's flight recorder: buffers its trace in memory, and writes it to a file at an incident. */
export class Recorder {
  readonly #life = Date.now();
  readonly #alarms = new Alarms((why) => void this.#write(why));
  readonly #ended = new AbortController();
  #heard: readonly Subscription[] = [];
  readonly #running: RotatingTraceFile | undefined;
  #writing: Promise<void> | undefined;
  #written = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly node: Node,
    private readonly logger: Logger,
    private readonly memory: TraceBuffer,
    private readonly files: TraceFiles | undefined,
  ) {
    // With payloads every event is stored as text, which would be too much for the running file.
    if (files !== undefined && !memory.keepsPayloads)
      this.#running = new RotatingTraceFile(files.running, () => traceHeaderOf(this.node, this.#life, undefined));
  }

  start(): void {
    const { node, memory } = this;
    this.#keepLeft();
    memory.told = (json) => this.#running?.add(json);
    this.#heard = [
      node.trace$.subscribe((event) => memory.add(event)),
      node.events$.subscribe((told) => {
        if (isRepeatingStatus(told)) return;
        memory.add(saidBy(node.id, told));
        this.#alarms.hear(told);
      }),
      // Write synchronously, because programs exit immediately when their node has failed.
      node.failure$.subscribe(({ message }) => this.#writeAtOnce(`node ${node.id} failed: ${message}`)),
    ];
  }

  async stop(): Promise<void> {
    for (const subscription of this.#heard) subscription.unsubscribe();
    this.#alarms.end();
    this.#ended.abort();
    this.memory.told = undefined;
    this.#running?.end();
    await this.#writing;
  }

  /** If the previous process was killed, saves the running file that it left as a regular trace file. */
  #keepLeft(): void {
    const left = this.#running?.takeLeft();
    if (left === undefined) return;
    try {
      this.files?.writeAtOnce([left]);
    } catch (error) {
      this.logger.warn(`could not keep the trace of the previous process of node ${this.node.id}: ${(error as Error).message}`);
    }
  }

  /** Readers of the saved, gzipped trace files, oldest first. */
  get saved(): readonly (() => AsyncIterable<Uint8Array>)[] {
    const { files } = this;
    return files?.names.map((name) => () => files.read(name)) ?? [];
  }

  /** Streams the trace that is currently in memory. */
  now(): AsyncIterable<string> {
    return serializeTraceAsync(traceHeaderOf(this.node, this.#life, undefined), this.memory);
  }

  async #write(why: string): Promise<void> {
    const { files, logger } = this;
    if (files === undefined || this.#writing !== undefined || performance.now() - this.#written < MIN_SAVE_INTERVAL_MS) return;
    this.#written = performance.now();
    this.#writing = files
      .write(serializeTraceAsync(traceHeaderOf(this.node, this.#life, why), this.memory), this.#ended.signal)
      .then((path) => logger.info(`wrote a trace to ${path}: ${why}`))
      .catch((error: Error) => {
        if (!this.#ended.signal.aborted) logger.warn(`could not write the trace: ${error.message}`);
      });
    await this.#writing;
    this.#writing = undefined;
  }

  #writeAtOnce(why: string): void {
    try {
      this.files?.writeAtOnce(serializeTrace(traceHeaderOf(this.node, this.#life, why), this.memory));
      this.#running?.end();
    } catch (error) {
      this.logger.warn(`could not write the trace: ${(error as Error).message}`);
    }
  }
}
