import type { Random } from '../../../actor/random.js';
import { text } from '../../../encoding/field-codecs.js';
import type { ListKeysResponse } from '../messages.js';
import type { AcceptorState } from './acceptor-log.js';

/** Approximate size in bytes of one page of an acceptor's key listing: no more keys are added once a page reaches it. */
const PAGE_BYTES = 8 * 1024;

/**
 * A paginated list of the keys that an acceptor has voted for, used to migrate them to new acceptors. The list is fixed at the first
 * request in each term (reconfiguration phase).
 */
export class VotedKeyListing {
  #list: { readonly term: number; readonly id: number; readonly keys: readonly string[] } | undefined;

  constructor(
    private readonly random: Random,
    private readonly state: Pick<AcceptorState, 'registers'>,
  ) {}

  /**
   * Returns the page of the acceptor's keys that starts at offset `from`. Starts over at offset 0 if `id` does not identify the current
   * listing, for example after the acceptor has restarted.
   */
  page(term: number, id: number, from: number): Pick<ListKeysResponse, 'list' | 'from' | 'keys' | 'all'> {
    if (this.#list?.term !== term) {
      const keys = [...this.state.registers].filter(([, { accepted }]) => accepted.round > 0).map(([key]) => key);
      this.#list = { term, id: this.random.uint32(), keys };
    }
    const { id: list, keys } = this.#list;
    const start = id === list ? from : 0;
    let end = start;
    for (let bytes = 0; end < keys.length && bytes < PAGE_BYTES; end++) bytes += text.size(keys[end] as string);
    return { list, from: start, keys: keys.slice(start, end), all: keys.length };
  }

  /** Frees the cached listing of the acceptor's keys, which is needed only while they are copied to new acceptors. */
  clear(): void {
    this.#list = undefined;
  }
}
