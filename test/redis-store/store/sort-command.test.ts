import { test } from 'vitest';
import { transcript } from '../support/transcript.js';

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
