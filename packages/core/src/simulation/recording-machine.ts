import { digestText, extendDigest } from '../encoding/digest.js';
import type { IncrementalRestore, LogPosition, StateMachine } from '../replication/state-machine.js';

/** The command that appends `op` to the list. */
export interface Append {
  readonly op: string;
}

/** Receives a replica's executed commands and state restores. */
export interface ReplicaRecorder {
  applied(at: LogPosition, op: string, position: number, digest: number): void;
  restored(ops: readonly string[], digest: number): void;
}

/**
 * The state machine of simulations: a list that is append-only, except for rollbacks. Its state is its whole history, so it shows which
 * commands were executed, in which order, and how often.
 */
export class RecordingMachine implements StateMachine<Append, number, 'count', number> {
  #ops: string[] = [];
  #digest = 0;

  constructor(private readonly recorder: ReplicaRecorder) {}

  /** Appends the command's `op`, and returns its position in the list. */
  apply({ op }: Append, at: LogPosition): number {
    const position = this.#ops.push(op) - 1;
    this.#digest = extendDigest(this.#digest, digestText(op));
    this.recorder.applied(at, op, position, this.#digest);
    return position;
  }

  undo(): () => void {
    const [length, digest] = [this.#ops.length, this.#digest];
    return () => {
      // Copy the list instead of truncating it, because snapshots are views of it.
      this.#ops = this.#ops.slice(0, length);
      this.#digest = digest;
      this.recorder.restored(this.#ops, digest);
    };
  }

  query(): number {
    return this.#ops.length;
  }

  snapshot(): Iterable<Uint8Array> {
    // A prefix of an append-only list never changes, so no copy is needed.
    return pieces(this.#ops, this.#ops.length);
  }

  restore(chunks: Iterable<Uint8Array>): void {
    const state = this.restoring();
    for (const chunk of chunks) state.add(chunk);
    state.finish();
  }

  restoring(): IncrementalRestore {
    const decoder = new TextDecoder();
    let text = '';
    return {
      add: (chunk) => {
        text += decoder.decode(chunk, { stream: true });
      },
      finish: () => {
        this.#ops = text.split('\n').slice(0, -1);
        this.#digest = this.#ops.reduce((digest, op) => extendDigest(digest, digestText(op)), 0);
        this.recorder.restored(this.#ops, this.#digest);
      },
    };
  }
}

const OPS_PER_CHUNK = 64;

function* pieces(ops: readonly string[], length: number): Iterable<Uint8Array> {
  const encoder = new TextEncoder();
  for (let at = 0; at < length; at += OPS_PER_CHUNK)
    yield encoder.encode(`${ops.slice(at, Math.min(length, at + OPS_PER_CHUNK)).join('\n')}\n`);
}
