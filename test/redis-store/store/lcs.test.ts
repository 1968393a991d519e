import { test } from 'vitest';
import { transcript } from '../support/transcript.js';

test('LCS returns the longest common subsequence and its positions', () => {
  transcript(`
    SET a ohmytext -> OK
    SET c mynewtext -> OK
    LCS a c -> mytext
    LCS a c LEN -> 6
    LCS a c IDX -> ["matches",[[[4,7],[5,8]],[[2,3],[0,1]]],"len",6]
    LCS a c IDX MINMATCHLEN 4 -> ["matches",[[[4,7],[5,8]]],"len",6]
    LCS a c IDX MINMATCHLEN 4 WITHMATCHLEN -> ["matches",[[[4,7],[5,8],4]],"len",6]
    LCS a c IDX LEN -> (error) ERR If you want both the length and indexes, please just use IDX.
    LCS a none -> ""
    LCS a c NONSENSE -> (error) ERR syntax error
  `);
});
