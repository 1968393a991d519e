import { parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { viewOf } from './paged-string.js';
import { Failure, NOT_AN_INTEGER, type Reply, SYNTAX_ERROR } from './reply.js';
import { chargeBytes } from './work-counter.js';

/** Max number of character pairs that LCS compares: about 50 ms of work. */
const MAX_COMPARISONS = 1 << 24;

/** A substring common to both strings: its offset in each, and its length. */
interface Match {
  readonly one: number;
  readonly other: number;
  readonly length: number;
}

/** Returns the longest common subsequence of two strings, and its contiguous runs in reverse order. */
const longestCommonSubsequence = (one: string, other: string): { readonly text: string; readonly matches: readonly Match[] } => {
  const width = other.length + 1;
  // Entry (`i`, `j`) is the LCS length for the first `i` chars of `one` and the first `j` chars of `other`.
  const lengths = new Uint32Array((one.length + 1) * width);
  for (let i = 1; i <= one.length; i++)
    for (let j = 1; j <= other.length; j++) {
      const at = i * width + j;
      lengths[at] =
        one.charCodeAt(i - 1) === other.charCodeAt(j - 1) ? lengths[at - width - 1]! + 1 : Math.max(lengths[at - width]!, lengths[at - 1]!);
    }
  const chars: string[] = [];
  const matches: Match[] = [];
  let length = 0;
  let [i, j] = [one.length, other.length];
  const endRun = (): void => {
    if (length > 0) matches.push({ one: i, other: j, length });
    length = 0;
  };
  while (i > 0 && j > 0) {
    if (one[i - 1] === other[j - 1]) {
      chars.push(one[i - 1]!);
      length++;
      i--;
      j--;
    } else {
      endRun();
      if (lengths[(i - 1) * width + j]! > lengths[i * width + j - 1]!) i--;
      else j--;
    }
  }
  endRun();
  return { text: chars.reverse().join(''), matches };
};

/** `LCS key key [LEN] [IDX] [MINMATCHLEN n] [WITHMATCHLEN]`: the longest common subsequence of two values. */
export const lcs = (keys: Keyspace, [first, second, ...words]: readonly string[]): Reply => {
  const [one, other] = [first, second].map((key) => viewOf(keys.get(key!)?.value ?? '')?.slice());
  if (one === undefined || other === undefined) return new Failure('ERR The specified keys must contain string values');
  const options = new Set<string>();
  let minMatchLength = 0;
  for (let i = 0; i < words.length; i++) {
    const option = words[i]!.toUpperCase();
    if (option === 'MINMATCHLEN' && i + 1 < words.length) {
      const length = parseInteger(words[++i]!);
      if (length === undefined) return NOT_AN_INTEGER;
      minMatchLength = Number(length);
    } else if (/^(LEN|IDX|WITHMATCHLEN)$/.test(option)) options.add(option);
    else return SYNTAX_ERROR;
  }
  if (options.has('LEN') && options.has('IDX')) return new Failure('ERR If you want both the length and indexes, please just use IDX.');
  if ((one.length + 1) * (other.length + 1) > MAX_COMPARISONS) return new Failure('ERR the values are too long to be compared with LCS');
  chargeBytes(4 * one.length * other.length);
  const { text, matches } = longestCommonSubsequence(one, other);
  if (options.has('LEN')) return text.length;
  if (!options.has('IDX')) return text;
  const ranges = matches
    .filter(({ length }) => length >= minMatchLength)
    .map((match) => [
      [match.one, match.one + match.length - 1],
      [match.other, match.other + match.length - 1],
      ...(options.has('WITHMATCHLEN') ? [match.length] : []),
    ]);
  return ['matches', ranges, 'len', text.length];
};
