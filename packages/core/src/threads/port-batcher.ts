import type { SchedulerLike } from 'rxjs';
import type { ThreadPort } from '../api/thread-port.js';

type Lists<Message> = { -readonly [Field in keyof Message]?: Message[Field] };

/**
 * Collects the messages for another thread, and posts them together after the current work. If the other side acknowledges posts, the next
 * one waits for the acknowledgment, so a busy thread gets a few large batches, which cost it less.
 */
export class PortBatcher<Message extends object> {
  #next: Lists<Message> = {};
  #transferList: ArrayBufferLike[] = [];
  #isScheduled = false;
  #awaitsAck = false;
  #hasMore = false;

  /**
   * `delay` is the time in ms before a batch is posted. `beforePost` may add to a batch just before it is posted. `isAcknowledged` is true
   * if `onAck` will be called for each batch.
   */
  constructor(
    private readonly port: Pick<ThreadPort, 'post'>,
    private readonly scheduler: SchedulerLike,
    private readonly delay: number,
    private readonly beforePost: (next: Lists<Message>, transferList: ArrayBufferLike[]) => void = () => {},
    private readonly isAcknowledged = false,
  ) {}

  /** The pending batch, for the caller to add to. Reading this property schedules the post. */
  get next(): Lists<Message> {
    this.#hasMore = true;
    this.#schedulePost();
    return this.#next;
  }

  add<Field extends keyof Message>(
    field: Field,
    value: NonNullable<Message[Field]> extends readonly (infer Value)[] ? Value : never,
  ): void {
    const list = (this.next[field] ??= [] as never) as unknown[];
    list.push(value);
  }

  addTransferable(buffer: ArrayBufferLike): void {
    this.#transferList.push(buffer);
  }

  /** Records that the other thread has acknowledged the last batch of messages, which allows the next batch to be posted. */
  onAck(): void {
    this.#awaitsAck = false;
    if (this.#hasMore) this.#schedulePost();
  }

  /** Posts the collected messages to the other thread now, instead of at their scheduled time. Does nothing if no post is scheduled. */
  flush(): void {
    if (!this.#isScheduled) return;
    this.#isScheduled = false;
    this.#hasMore = false;
    this.#awaitsAck = this.isAcknowledged;
    const [next, transferList] = [this.#next, this.#transferList];
    this.#next = {};
    this.#transferList = [];
    this.beforePost(next, transferList);
    this.port.post(next, transferList);
  }

  #schedulePost(): void {
    if (this.#isScheduled || this.#awaitsAck) return;
    this.#isScheduled = true;
    this.scheduler.schedule(() => this.flush(), this.delay);
  }
}
