import type { Codec } from '../../replication/codec.js';
import { copied, isNotPlain } from '../../replication/copied-data.js';
import { isExpandable } from '../../replication/data-pieces.js';
import { notDataMessage } from '../../replication/exact-answers.js';
import { isOrdinary, treeOf } from '../../replication/exact-data.js';
import { shortText } from '../../replication/first-difference.js';
import { decodesTrees, encodeTree } from '../../replication/value-codecs.js';
import { because, type CallOutcome } from './call.js';

/** The outcome of a call that returned `result`. The result of a replicated value arrives exactly, or is refused if it is not data. */
export const outcomeOfResult = (codec: Codec<unknown>, result: unknown, type: 'command' | 'query', call: unknown): CallOutcome => {
  if (!decodesTrees(codec) || isOrdinary(result)) return { outcome: 'done', value: codec.encode(result).slice() };
  try {
    const { copy, lost } = copied(result, 'as it is', 'left out');
    if (lost !== undefined) throw lost;
    const tree = treeOf(copy);
    // Callers of earlier releases cannot read a tree, so it is used only where MessagePack would give them a wrong result.
    return { outcome: 'done', value: tree.keepsContents && isExpandable(tree) ? codec.encode(copy).slice() : encodeTree(copy) };
  } catch (error) {
    if (!isNotPlain(error)) throw error;
    const [outcome, then] =
      type === 'command' ? (['withheld', 'The command was executed'] as const) : (['failed', 'Nothing happened'] as const);
    return because(outcome, notDataMessage(`the ${type} ${shortText(call)}`, error, then));
  }
};
