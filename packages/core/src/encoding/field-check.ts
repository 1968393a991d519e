/** A codec that `fields` has built knows the values that it can carry. Only the messages of plug-ins are checked. */

/** Receives a value that its field cannot carry, with the field's path in the message and a description of the values that it can carry. */
type MismatchListener = (path: string, value: unknown, expected: string) => void;
type Check = (value: unknown, path: string, onMismatch: MismatchListener) => void;

/** No type names this key. Otherwise the declaration of a codec that a program builds with a spread would have to name it. */
const CHECK = Symbol.for('@synod/core/check-field');

/** Returns the property to spread into a codec that has this check. */
const checkedBy = (check: Check): object => ({ [CHECK]: check });

export const checkValue = (codec: object, value: unknown, path: string, onMismatch: MismatchListener): void =>
  (codec as { readonly [CHECK]?: Check })[CHECK]?.(value, path, onMismatch);

/** Like `checkedBy`, for a field that has no nested fields. */
export const expecting = (expected: string, isValid: (value: unknown) => boolean): object =>
  checkedBy((value, path, onMismatch) => isValid(value) || onMismatch(path, value, expected));

/** Like `checkedBy`, for an optional `field`. */
export const checkedIfPresent = (field: object): object =>
  checkedBy((value, path, onMismatch) => value === undefined || checkValue(field, value, path, onMismatch));

/** Like `checkedBy`, for a list of `field`. */
export const checkedItems = (field: object): object =>
  checkedBy((values, path, onMismatch) => {
    if (!Array.isArray(values) && !ArrayBuffer.isView(values)) return onMismatch(path, values, 'an array');
    const itemPath = `${path}[]`;
    for (const value of Array.from(values as ArrayLike<unknown>)) checkValue(field, value, itemPath, onMismatch);
  });

/** Like `checkedBy`, for an object with these fields, and those of the codec `base`. */
export const checkedFields = (names: readonly string[], codecs: readonly object[], base: object = {}): object =>
  checkedBy((value, path, onMismatch) => {
    if (typeof value !== 'object' || value === null) return onMismatch(path, value, 'an object');
    checkValue(base, value, path, onMismatch);
    for (const [i, name] of names.entries())
      checkValue(codecs[i] as object, (value as Record<string, unknown>)[name], path === '' ? name : `${path}.${name}`, onMismatch);
  });
