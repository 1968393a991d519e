import { test } from 'vitest';
import { transcript } from '../support/transcript.js';

test('bit commands set, count, find and combine bits, starting at the highest bit of the first byte', () => {
  transcript(`
    SETBIT b 1 1 -> 0
    SETBIT b 9 1 -> 0
    SETBIT b 9 0 -> 1
    GETBIT b 1 -> 1
    GETBIT b 100 -> 0
    SETBIT b 4294967296 1 -> (error) ERR bit offset is not an integer or out of range
    SETBIT b -1 1 -> (error) ERR bit offset is not an integer or out of range
    SETBIT b 1 2 -> (error) ERR bit is not an integer or out of range
    SETBIT b 0 x -> (error) ERR bit is not an integer or out of range
    SET t foobar -> OK
    BITCOUNT t -> 26
    BITCOUNT t 0 0 -> 4
    BITCOUNT t 1 -2 -> 18
    BITCOUNT t 5 30 BIT -> 17
    BITCOUNT t 0 0 BYTES -> (error) ERR syntax error
    BITCOUNT t 1 -> (error) ERR syntax error
    BITCOUNT t -1 -3 -> 0
    BITCOUNT none -> 0
    BITPOS t 1 -> 1
    BITPOS t 0 -> 0
    BITPOS t 1 2 -> 17
    BITPOS t 1 7 15 BIT -> 9
    BITPOS t 2 -> (error) ERR The bit argument must be 1 or 0.
    BITPOS t x -> (error) ERR value is not an integer or out of range
    BITPOS none 0 -> 0
    BITPOS none 1 -> -1
    SET ones 11 -> OK
    BITOP NOT dest t -> 6
    BITCOUNT dest -> 22
    BITOP AND dest t ones -> 6
    BITOP OR dest t ones none -> 6
    BITOP XOR dest t t -> 6
    BITCOUNT dest -> 0
    BITOP NOT dest t ones -> (error) ERR BITOP NOT must be called with a single source key.
    BITOP NAND dest t ones -> (error) ERR syntax error
    BITOP AND dest none -> 0
    EXISTS dest -> 0
    BITPOS dest 1 0 -1 -> -1
    SETBIT full 7 1 -> 0
    BITOP NOT full2 none2 -> 0
  `);
});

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

test('SORT orders items by value or by other keys, and can store the result as a list', () => {
  transcript(`
    SET a text -> OK
    RPUSH l 3 1 10 2 -> 4
    SORT l -> ["1","2","3","10"]
    SORT l DESC -> ["10","3","2","1"]
    SORT l ALPHA -> ["1","10","2","3"]
    SORT l LIMIT 1 2 -> ["2","3"]
    SORT l LIMIT -1 -1 -> ["1","2","3","10"]
    MSET w_3 1 w_1 5 w_10 3 d_3 three d_1 one -> OK
    HSET h_3 f hx -> 1
    SORT l BY w_* -> ["2","3","10","1"]
    SORT l BY w_* GET # -> ["2","3","10","1"]
    SORT l BY w_* GET # GET d_* GET h_*->f -> ["2",null,null,"3","three","hx","10",null,null,"1","one",null]
    SORT l BY nosort -> ["3","1","10","2"]
    SORT l BY w_* DESC STORE kept -> 4
    LRANGE kept 0 -1 -> ["1","10","3","2"]
    SORT l GET d_* STORE kept -> 4
    LRANGE kept 0 -1 -> ["one","","three",""]
    SORT none STORE kept -> 0
    EXISTS kept -> 0
    SADD s b a c -> 3
    SORT s -> (error) ERR One or more scores can't be converted into double
    SORT s ALPHA DESC -> ["c","b","a"]
    SORT s BY nosort STORE kept -> 3
    LRANGE kept 0 -1 -> ["a","b","c"]
    ZADD z 3 a 2 b 1 c -> 3
    SORT z BY nosort -> ["c","b","a"]
    SORT z BY nosort DESC -> ["a","b","c"]
    SORT z ALPHA LIMIT 0 1 -> ["a"]
    SORT z BY nosort DESC LIMIT 0 2 -> ["a","b"]
    SORT a -> (error) WRONGTYPE Operation against a key holding the wrong kind of value
    SORT_RO l STORE x -> (error) ERR syntax error
    SORT_RO l LIMIT 0 1 -> ["1"]
    SORT l LIMIT 1 -> (error) ERR syntax error
    SORT l BY -> (error) ERR syntax error
  `);
});
