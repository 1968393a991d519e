const MAX_LINEAR_SCAN_OBJECTS = 10;

/** A set of visited objects. Most data has only a few objects, for which an array is faster than a `Set`. */
export class VisitedSet {
  readonly #list: object[] = [];
  #set: Set<object> | undefined;

  /** Adds an object. Returns true if it had not been visited before. */
  add(data: object): boolean {
    if (this.#set === undefined) {
      if (this.#list.includes(data)) return false;
      if (this.#list.push(data) >= MAX_LINEAR_SCAN_OBJECTS) this.#set = new Set(this.#list);
      return true;
    }
    if (this.#set.has(data)) return false;
    this.#set.add(data);
    return true;
  }
}
