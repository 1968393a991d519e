import type { Random } from '../../../actor/random.js';
import { text } from '../../../encoding/fields.js';
import type { ListResponse } from '../messages.js';
import type { AcceptorState } from './acceptor-log.js';

/** Size in bytes at which a page of keys is closed. */
const PAGE_BYTES = 8 * 1024;

/** A paginated listing of the keys that an acceptor had voted for when it was first asked in a term. */
export class KeyList {
  #list: { readonly term: number; readonly id: number; readonly keys: readonly string[] } | undefined;

  constructor(
    private readonly random: Random,
    private readonly state: Pick<AcceptorState, 'registers'>,
  ) {}

  /**
   * Returns the page at offset `from` of list `id`. Returns the first page if `id` is not the current list, for example one of an earlier
   * incarnation.
   */
  page(term: number, id: number, from: number): Pick<ListResponse, 'list' | 'from' | 'keys' | 'all'> {
    if (this.#list?.term !== term) {
      const keys = [...this.state.registers].filter(([, { accepted }]) => accepted.round > 0).map(([key]) => key);
      this.#list = { term, id: this.random.uint32(), keys };
    }
    const { id: list, keys } = this.#list;
    const begin = id === list ? from : 0;
    let end = begin;
    for (let bytes = 0; end < keys.length && bytes < PAGE_BYTES; end++) bytes += text.size(keys[end] as string);
    return { list, from: begin, keys: keys.slice(begin, end), all: keys.length };
  }

  /** Releases the list once it is no longer needed. */
  forget(): void {
    this.#list = undefined;
  }
}
