import { test } from 'vitest';
import { transcript } from '../../support/transcript.js';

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
