import { decodeExactly, encodeField } from '../../encoding/field-bytes.js';
import { blob, f64, list, structure } from '../../encoding/field-codecs.js';
import { bodyOf, type DraftHeader, headerOf, joinParts, partOf } from './draft-encoding.js';

/** The part of a chain that a snapshot holds. This encoding is persisted. */
interface StoredChain {
  readonly id: number;
  readonly index: number;
  readonly partsId: number;
  readonly parts: readonly Uint8Array[];
}

const storedField = structure<StoredChain>({ id: f64, index: f64, partsId: f64, parts: list(blob, 4) });

/**
 * The replicated state that decides whether a draft applies: the id of the value's state, and the parts of the next draft. It follows from
 * the log alone. (`RULES.md` §4.14)
 */
export class DraftChain {
  /** The id of the last applied draft, or the negated position of the last entry that has changed the state in another way. */
  id = 0;
  /** The `index` of that draft or entry. */
  index = -1;
  #partsId = 0;
  #parts: Uint8Array[] = [];

  /** Returns the header of `draft` if it applies to the current state, and its parts are complete. */
  accept(draft: Uint8Array | undefined): DraftHeader | undefined {
    const header = headerOf(draft);
    // Spec rule "apply: the draft was computed from this state"
    if (header === undefined || header.base !== this.id || header.index <= this.index) return undefined;
    const body = bodyOf(draft as Uint8Array);
    // Spec rule "apply: it has all parts of the draft"
    return typeof body !== 'number' || (this.#partsId === header.id && this.#parts.length === body) ? header : undefined;
  }

  /** Returns the body of an accepted draft. */
  bodyOf(draft: Uint8Array): Uint8Array {
    const body = bodyOf(draft);
    return typeof body === 'number' ? joinParts(this.#parts) : body;
  }

  /** Keeps a part that starts a draft or continues the current one. */
  addPart(draft: Uint8Array | undefined): void {
    const part = draft && partOf(draft);
    if (part?.position === 0) [this.#partsId, this.#parts] = [part.id, []];
    if (part?.id === this.#partsId && part.position === this.#parts.length) this.#parts.push(part.bytes);
  }

  onApplied({ id, index }: DraftHeader): void {
    this.id = id;
    this.index = index;
    if (this.#parts.length > 0) this.#parts = [];
  }

  /** Outdates all drafts, because the entry in `slot` may have changed the state without one. */
  onChangedAt(slot: number): void {
    const index = Math.max(slot, this.index + 1);
    this.onApplied({ id: -index - 1, base: this.id, index, time: 0 });
  }

  encode(): Uint8Array {
    return encodeField(storedField, { id: this.id, index: this.index, partsId: this.#partsId, parts: this.#parts });
  }

  /** Throws `MalformedError`. */
  restore(saved: Uint8Array | undefined): void {
    const { id = 0, index = -1, partsId = 0, parts = [] } = saved?.length ? decodeExactly(storedField, saved) : {};
    [this.id, this.index, this.#partsId, this.#parts] = [id, index, partsId, parts.map((part) => part.slice())];
  }
}
