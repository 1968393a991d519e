import { ONE_KEY, type StoreCommand, storeCommandsOf } from '../command-definition.js';
import { bitfield, bitfieldRo } from './bitfield.js';
import * as bits from './bits.js';

const bitmap = storeCommandsOf('bitmap');

export const BIT_COMMANDS: readonly StoreCommand[] = [
  bitmap(230, 'SETBIT', 4, 'write', ONE_KEY, bits.setbit, 'sets a bit'),
  bitmap(231, 'GETBIT', 3, 'read', ONE_KEY, bits.getbit, 'one bit'),
  bitmap(232, 'BITCOUNT', -2, 'read', ONE_KEY, bits.bitcount, 'counts the bits that are 1'),
  bitmap(233, 'BITPOS', -3, 'read', ONE_KEY, bits.bitpos, 'returns the position of the first bit that is 1, or 0'),
  bitmap(234, 'BITOP', -4, 'write', [2, -1, 1], bits.bitop, 'combines the bits of values'),
];

/** The bitmap commands that log format 10 added. */
export const BITFIELD_COMMANDS: readonly StoreCommand[] = [
  bitmap(235, 'BITFIELD', -2, 'write', ONE_KEY, bitfield, 'reads, sets and increments integers of any width in a value'),
  bitmap(236, 'BITFIELD_RO', -2, 'read', ONE_KEY, bitfieldRo, 'reads integers of any width in a value'),
];
