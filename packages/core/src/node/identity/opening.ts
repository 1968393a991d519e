import { ByteReader } from '../../encoding/bytes.js';
import { hash32 } from '../../encoding/hash32.js';
import type { Opening } from '../../transport/introductions.js';
import { DIRECTORY_NUMBER, type Tell, tellWire } from '../directory/messages.js';
import { encoded } from './founding.js';

/** The group id of introductions in frames. No other group has it. */
const NUMBER = hash32('@introduction/1');

/** A pseudo node name that no real node can have. Versions without introductions skip the address given for it. */
const NOBODY = '@';

/** Encodes an introduction for a node that has introduced itself. */
export const openingOf = (introduction: Uint8Array): Opening => ({ group: NUMBER, bytes: introduction });

/**
 * Encodes an introduction for a node that may run an older version. Such a node would drop a message of an unknown group and log a warning
 * each time. So the introduction travels in a directory message, which it accepts from every node, as the address of a pseudo node.
 */
export const openingForAll = (introduction: Uint8Array): Opening => {
  const at = Array.from(introduction, (byte) => String.fromCharCode(byte)).join('');
  const tell: Tell = { kind: 'tell', ask: 'nothing', places: [{ node: NOBODY, at, moves: 0 }], groups: [] };
  return { group: DIRECTORY_NUMBER, bytes: encoded(tellWire, tell) };
};

/** Extracts the introduction from either encoding; returns undefined for any other message. Throws `MalformedError`. */
export const introductionIn = ({ group, bytes }: Opening): Uint8Array | undefined => {
  if (group === NUMBER) return bytes;
  if (group !== DIRECTORY_NUMBER) return undefined;
  const [place] = tellWire.read(new ByteReader(bytes)).places;
  return place?.node === NOBODY ? Uint8Array.from(place.at, (character) => character.charCodeAt(0)) : undefined;
};
