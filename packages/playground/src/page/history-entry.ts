/** Min interval in ms between updates during playback or stepping. Browsers refuse more than about three per second. */
const MIN_UPDATE_INTERVAL_MS = 400;

/** The browser's current history entry, whose URL fragment follows what the page shows. */
export class HistoryEntry {
  /** The entry's actual fragment. If the URL has another, the user has gone to another entry, which must not be overwritten. */
  #hash = location.hash;
  #updatedAt = Number.NEGATIVE_INFINITY;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** `fragment` describes what the page shows at first. The URL stays as the user entered it until that changes. */
  constructor(private fragment: string) {}

  /** Replaces the fragment, after a delay if it has just been replaced. */
  update(fragment: string): void {
    this.cancelUpdate();
    if (fragment === this.fragment) return;
    const delayMs = this.#updatedAt + MIN_UPDATE_INTERVAL_MS - performance.now();
    if (delayMs > 0) this.#timer = setTimeout(() => this.replace(fragment), delayMs);
    else this.replace(fragment);
  }

  cancelUpdate(): void {
    clearTimeout(this.#timer);
  }

  replace(fragment: string): void {
    this.#write('replaceState', fragment);
  }

  /** Adds an entry after this one, which keeps `current`, and follows the new entry. */
  push(current: string, fragment: string): void {
    this.replace(current);
    if (fragment !== current) this.#write('pushState', fragment);
  }

  #write(method: 'replaceState' | 'pushState', fragment: string): void {
    this.cancelUpdate();
    if (location.hash !== this.#hash) return;
    history[method](null, '', `#${fragment}`);
    this.fragment = fragment;
    this.#hash = location.hash;
    this.#updatedAt = performance.now();
  }
}
