import type { Applied, Invariant, Observer, Operation, Report, Restored } from '@synod/core/simulation';
import { FinalLists } from '../final-lists.js';

/** The maximum time in ms for which a frame is in flight, unless it is held. */
const MAX_IN_FLIGHT_MS = 1000;

interface Unknown {
  /** The command as it appears in the list. */
  readonly command: string;
  readonly node: string;
  /** The time in ms at which the incarnation of its node ended, or undefined while it runs. */
  endedAt?: number;
}

/**
 * EndsWithItsNode: a command with an unknown outcome does not take effect once its node has stopped, none of that node's frames is in
 * flight, and a read has missed the command. `isHeld` returns true if a frame from the node is held.
 */
export const endsWithItsNode = (now: () => number, isHeld: (node: string) => boolean): Invariant => ({
  name: 'EndsWithItsNode',
  watch: (report) => new EndsWithItsNode(now, isHeld, report),
});

class EndsWithItsNode implements Observer {
  readonly traces = [];
  readonly #lists = new FinalLists();
  readonly #unknown = new Map<string, Unknown>();
  /** For each read, the commands whose nodes had stopped when it started. */
  readonly #before = new Map<string, readonly Unknown[]>();
  /** For each command, the length of the list at the read that missed it, and the name of that read. */
  readonly #read = new Map<string, { readonly length: number; readonly by: string }>();

  constructor(
    private readonly now: () => number,
    private readonly isHeld: (node: string) => boolean,
    private readonly report: Report,
  ) {}

  booted(node: string): void {
    this.#lists.booted(node);
  }

  applied(event: Applied): void {
    this.#lists.applied(event);
  }

  restored(event: Restored): void {
    this.#lists.restored(event);
  }

  crashed(node: string): void {
    for (const unknown of this.#unknown.values()) if (unknown.node === node) unknown.endedAt ??= this.now();
  }

  invoked({ id, node, op, arg }: Operation): void {
    if (op === 'append') this.#unknown.set(id, { command: arg as string, node });
    if (op !== 'length') return;
    const { now, isHeld } = this;
    const ended = [...this.#unknown.values()].filter(
      ({ endedAt = now(), node: its }) => now() - endedAt > MAX_IN_FLIGHT_MS && !isHeld(its),
    );
    if (ended.length > 0) this.#before.set(id, ended);
  }

  answered({ id, op, outcome, result }: Operation): void {
    if (op === 'append' && outcome !== 'unknown') this.#unknown.delete(id);
    const ended = this.#before.get(id);
    this.#before.delete(id);
    if (ended === undefined || outcome !== 'done') return;
    const length = result as number;
    for (const { command } of ended)
      if (length < (this.#read.get(command)?.length ?? Number.POSITIVE_INFINITY)) this.#read.set(command, { length, by: id });
  }

  converged(): void {
    for (const [node, list] of this.#lists)
      for (const [command, { length, by }] of this.#read) {
        const place = list.indexOf(command);
        if (place >= length)
          this.report(
            `${command} is at ${place} in the list of ${node}, though ${by} read ${length} commands after the node of ${command} had ended`,
          );
      }
  }
}
