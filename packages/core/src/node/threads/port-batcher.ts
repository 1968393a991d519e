import type { SchedulerLike } from 'rxjs';
import type { ThreadPort } from './port.js';

type Lists<Message> = { -readonly [Field in keyof Message]?: Message[Field] };

/**
 * Batches the messages for another thread into one post per turn. If the other side acknowledges posts, the next one waits for the
 * acknowledgment, so a busy thread gets a few large batches, which cost it less.
 */
export class PortBatcher<Message extends object> {
  #next: Lists<Message> = {};
  #owned: ArrayBufferLike[] = [];
  #isDue = false;
  #isUnheard = false;
  #hasMore = false;

  /**
   * `delay` is the `SCHEDULER` delay before a batch is posted. `sealed` may add to a batch just before it is posted. `isAnswered` is true
   * if `heard` will be called for each batch.
   */
  constructor(
    private readonly port: Pick<ThreadPort, 'post'>,
    private readonly scheduler: SchedulerLike,
    private readonly delay: number,
    private readonly sealed: (next: Lists<Message>, owned: ArrayBufferLike[]) => void = () => {},
    private readonly isAnswered = false,
  ) {}

  /** The pending batch, for the caller to add to. Reading this property schedules the post. */
  get next(): Lists<Message> {
    this.#hasMore = true;
    this.#send();
    return this.#next;
  }

  add<Field extends keyof Message>(
    field: Field,
    value: NonNullable<Message[Field]> extends readonly (infer Value)[] ? Value : never,
  ): void {
    const list = (this.next[field] ??= [] as never) as unknown[];
    list.push(value);
  }

  own(buffer: ArrayBufferLike): void {
    this.#owned.push(buffer);
  }

  /** Records that the other side has acknowledged the last batch. */
  heard(): void {
    this.#isUnheard = false;
    if (this.#hasMore) this.#send();
  }

  /** Posts the pending batch now, if a post is scheduled. */
  flush(): void {
    if (!this.#isDue) return;
    this.#isDue = false;
    this.#hasMore = false;
    this.#isUnheard = this.isAnswered;
    const [next, owned] = [this.#next, this.#owned];
    this.#next = {};
    this.#owned = [];
    this.sealed(next, owned);
    this.port.post(next, owned);
  }

  #send(): void {
    if (this.#isDue || this.#isUnheard) return;
    this.#isDue = true;
    this.scheduler.schedule(() => this.flush(), this.delay);
  }
}
