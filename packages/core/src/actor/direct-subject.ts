import { Subject } from 'rxjs';

/** A `Subject` for hot paths, which calls a single subscriber directly. `Subject.next` allocates a closure and an iterator for each value. */
export class DirectSubject<T> extends Subject<T> {
  override next(value: T): void {
    const { observers } = this;
    if (!this.isStopped && observers.length === 1) observers[0]?.next(value);
    else super.next(value);
  }
}
