/** The lock that gives the WAL checkpoint thread exclusive use of a database. */
export class CheckpointerLock {
  /** 1 while the thread holds the lock. It resets the value to 0, and notifies waiters. */
  readonly flag = new Int32Array(new SharedArrayBuffer(4));

  get isLent(): boolean {
    return Atomics.load(this.flag, 0) === 1;
  }

  lend(): void {
    Atomics.store(this.flag, 0, 1);
  }

  /** Blocks until the thread has returned the lock. */
  wait(): void {
    Atomics.wait(this.flag, 0, 1);
  }
}
