import { isPartOfExchange, withoutCredentials } from './http-credentials.js';
import { decodeValue, type EncodedValue, encodeValue } from './values.js';

export type EncodedProperty = readonly [name: string, value: EncodedValue];

/** Max encoded size of the properties of an error. Those beyond it are omitted. */
const MAX_PROPERTIES_CHARACTERS = 4096;
/** The members that a `MethodError` has itself. */
const RESERVED_NAMES = ['name', 'message', 'code', 'stack', 'cause', 'diagnosis', '__proto__', 'constructor', 'toString', 'then'];

/** Encodes the own properties of a thrown value that are plain data. The parts of an HTTP exchange may contain credentials. */
export const encodeProperties = (thrown: unknown, omitsExchange: boolean): EncodedProperty[] => {
  const properties: EncodedProperty[] = [];
  let room = MAX_PROPERTIES_CHARACTERS;
  try {
    if (typeof thrown !== 'object' || thrown === null) return [];
    for (const [name, { value, enumerable }] of Object.entries(Object.getOwnPropertyDescriptors(thrown))) {
      if (!enumerable || RESERVED_NAMES.includes(name) || (omitsExchange && isPartOfExchange(thrown, name, value))) continue;
      const encoded = tryEncode(name, value, omitsExchange);
      if (encoded === '' || name.length + encoded.length > room) continue;
      room -= name.length + encoded.length;
      properties.push([name, encoded]);
    }
  } catch {
    // A proxy may refuse to list its properties. The code and the message still describe the failure.
  }
  return properties;
};

/** Returns the encoding of undefined for a value that is not plain data. */
const tryEncode = (name: string, value: unknown, omitsExchange: boolean): EncodedValue => {
  try {
    const encoded = encodeValue('result', value);
    return omitsExchange ? encodeValue('result', withoutCredentials(name, decodeValue(encoded))) : encoded;
  } catch {
    return '';
  }
};
