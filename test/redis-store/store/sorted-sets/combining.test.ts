import { test } from 'vitest';
import { transcript } from '../../support/transcript.js';

test('sorted sets combine with each other and with sets, and a multi-key pop uses the first non-empty key', () => {
  transcript(`
    ZADD a 1 one 2 two 3 three -> 3
    ZADD b 10 two inf three -> 2
    SADD s one three -> 2
    ZUNION 3 a b s WITHSCORES -> ["one","2","two","12","three","inf"]
    ZUNION 2 a b WEIGHTS 2 0.5 AGGREGATE MAX WITHSCORES -> ["one","2","two","5","three","inf"]
    ZUNION 2 a b WEIGHTS 2 x -> (error) ERR weight value is not a float
    ZUNION 2 a b WEIGHTS 2 -> (error) ERR syntax error
    ZUNION 0 a -> (error) ERR at least 1 input key is needed for 'zunion' command
    ZUNION x a -> (error) ERR value is not an integer or out of range
    ZUNION 5 a -> (error) ERR syntax error
    ZUNION 1 a NONSENSE -> (error) ERR syntax error
    ZINTER 2 a b -> ["two","three"]
    ZINTER 2 a s AGGREGATE MIN WITHSCORES -> ["one","1","three","1"]
    ZINTER 2 a none -> []
    ZDIFF 2 a b WITHSCORES -> ["one","1"]
    ZDIFF 2 a s WEIGHTS 1 1 -> (error) ERR syntax error
    ZINTERCARD 2 a b -> 2
    ZINTERCARD 2 a b LIMIT 1 -> 1
    ZINTERCARD 2 a b LIMIT -1 -> (error) ERR LIMIT can't be negative
    ZINTERCARD 0 a -> (error) ERR at least 1 input key is needed for 'zintercard' command
    ZADD c -inf three -> 1
    ZUNIONSTORE d 2 b c -> 2
    ZRANGE d 0 -1 WITHSCORES -> ["three","0","two","10"]
    ZUNIONSTORE d 1 b WITHSCORES -> (error) ERR syntax error
    ZUNIONSTORE d 1 b WEIGHTS 0 -> 2
    ZRANGE d 0 -1 WITHSCORES -> ["three","0","two","0"]
    ZINTERSTORE d 2 a s WEIGHTS 3 4 -> 2
    ZRANGE d 0 -1 WITHSCORES -> ["one","7","three","13"]
    ZDIFFSTORE d 2 a a -> 0
    EXISTS d -> 0
    ZDIFFSTORE d 2 a b -> 1
    ZRANGE d 0 -1 WITHSCORES -> ["one","1"]
    ZRANGESTORE d a 0 1 -> 2
    ZRANGE d 0 -1 WITHSCORES -> ["one","1","two","2"]
    ZRANGESTORE d a (1 +inf BYSCORE LIMIT 1 1 -> 1
    ZRANGE d 0 -1 WITHSCORES -> ["three","3"]
    ZRANGESTORE d a 0 -1 WITHSCORES -> (error) ERR syntax error
    ZRANGESTORE d none 0 -1 -> 0
    EXISTS d -> 0
    ZRANK a two WITHSCORE -> [1,"2"]
    ZREVRANK a three WITHSCORE -> [0,"3"]
    ZRANK a none WITHSCORE -> nil
    ZRANK a two SCORE -> (error) ERR syntax error
    ZMPOP 2 none a MIN -> ["a",[["one","1"]]]
    ZMPOP 2 none a MAX COUNT 5 -> ["a",[["three","3"],["two","2"]]]
    ZMPOP 1 a MIN -> nil
    ZMPOP 0 a MIN -> (error) ERR numkeys should be greater than 0
    ZMPOP 1 a MID -> (error) ERR syntax error
    ZMPOP 1 a MIN COUNT 0 -> (error) ERR count should be greater than 0
    BZMPOP 0.01 1 a MIN -> nil
    BZMPOP 0 1 b MAX COUNT 2 -> ["b",[["three","inf"],["two","10"]]]
    SET str x -> OK
    ZUNION 1 str -> (error) WRONGTYPE Operation against a key holding the wrong kind of value
    ZMPOP 1 str MIN -> (error) WRONGTYPE Operation against a key holding the wrong kind of value
    SADD s2 a -> 1
    ZRANGESTORE d s2 0 -1 -> (error) WRONGTYPE Operation against a key holding the wrong kind of value
  `);
});
