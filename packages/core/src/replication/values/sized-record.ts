/*
 * V8 reserves four fields inside `{}`, and keeps further ones in a second heap object. The objects of a constructor get as many fields as
 * its first instances have used. A record of the right size thus takes a third less memory, and a garbage collection visits one object less.
 */

/** The most fields that V8 reserves inside the objects of an empty constructor. */
const MAX_INLINE_FIELDS = 10;
const LITERAL_INLINE_FIELDS = 4;
/** V8 fixes the size of a constructor's objects once it has created this many. */
const SIZING_INSTANCES = 8;

type RecordConstructor = new () => Record<string, unknown>;

const constructors: (RecordConstructor | undefined)[] = [];

const constructorFor = (fields: number): RecordConstructor => {
  function SizedRecord(): void {}
  SizedRecord.prototype = Object.prototype;
  const Sized = SizedRecord as unknown as RecordConstructor;
  for (let instance = 0; instance < SIZING_INSTANCES; instance++) {
    const record = new Sized();
    for (let field = 0; field < fields; field++) record[`field${field}`] = field;
  }
  return Sized;
};

/** Returns an empty plain object with room for this number of fields, including private ones. No program can distinguish it from `{}`. */
export const sizedRecord = (fields: number): object => {
  if (fields <= LITERAL_INLINE_FIELDS) return {};
  const size = Math.min(fields, MAX_INLINE_FIELDS);
  return new (constructors[size] ??= constructorFor(size))();
};
