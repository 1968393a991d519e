const COLLECTION = ['entries', 'forEach', 'has', 'keys', 'values'];
const SET_OPERATIONS = ['difference', 'intersection', 'isDisjointFrom', 'isSubsetOf', 'isSupersetOf', 'symmetricDifference', 'union'];
const DATE_FIELDS = ['Date', 'Day', 'FullYear', 'Hours', 'Milliseconds', 'Minutes', 'Month', 'Seconds'];
const DATE_FORMATS = ['', 'Date', 'GMT', 'ISO', 'Locale', 'LocaleDate', 'LocaleTime', 'Time', 'UTC'];

const READ_ONLY_METHODS = new Map<object, readonly string[]>([
  [Map.prototype, [...COLLECTION, 'get']],
  [Set.prototype, [...COLLECTION, ...SET_OPERATIONS]],
  [
    Date.prototype,
    [
      ...DATE_FIELDS.flatMap((field) => [`get${field}`, `getUTC${field}`]),
      ...DATE_FORMATS.map((format) => `to${format}String`),
      ...['getTime', 'getTimezoneOffset', 'getYear', 'toJSON', 'toTemporalInstant', 'valueOf'],
    ],
  ],
]);

/**
 * Returns the names of the methods of `Map.prototype`, `Set.prototype` or `Date.prototype` that are not known only to read. So values and
 * actors treat a method that a later engine adds as a write.
 */
export const mutatorsOf = (prototype: object): string[] =>
  Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(
      ([name, { value }]) => typeof value === 'function' && name !== 'constructor' && !READ_ONLY_METHODS.get(prototype)?.includes(name),
    )
    .map(([name]) => name);
