/*
 * Detects and undoes writes of data to the built-in objects that keys reach from `Object` and `Array`. Such a write may have replaced any
 * of their methods, so `repairBuiltIns` uses none.
 */

/** The state of one built-in object. */
interface Image {
  readonly object: Readonly<Record<string, unknown>>;
  readonly prototype: object | null;
  readonly enumerableKeys: number;
  /** The names and the values of the properties that an assignment can replace. */
  readonly names: readonly string[];
  readonly values: readonly unknown[];
  /** Neither these nor their container have a prototype. */
  readonly descriptors: Readonly<Record<string, PropertyDescriptor | undefined>>;
}

const { keys } = Object;

let images: readonly Image[] = [];

const imageOf = (object: object): Image => {
  const descriptors: Record<string, PropertyDescriptor> = Object.setPrototypeOf(Object.getOwnPropertyDescriptors(object), null);
  for (const descriptor of Object.values(descriptors)) Object.setPrototypeOf(descriptor, null);
  const names = keys(descriptors).filter((name) => descriptors[name]?.writable);
  const values = names.map((name) => descriptors[name]?.value);
  const prototype = Reflect.getPrototypeOf(object);
  return { object: object as Image['object'], prototype, enumerableKeys: keys(object).length, names, values, descriptors };
};

const isIntact = ({ object, prototype, enumerableKeys, names, values }: Image): boolean => {
  if (keys(object).length !== enumerableKeys || Reflect.getPrototypeOf(object) !== prototype) return false;
  for (let i = 0; i < names.length; i++) if (object[names[i] as string] !== values[i]) return false;
  return true;
};

/** Accepts the current state of the built-in objects, which includes the changes of polyfills. */
export const recordBuiltIns = (): void => {
  if (images.length > 0 && images.every(isIntact)) return;
  const holders = [Object, Array, Function].flatMap((type) => [type.prototype, type]).map(imageOf);
  const methods = new Set(holders.flatMap(({ values }) => values.filter((value) => typeof value === 'function')));
  for (const { object } of holders) methods.delete(object as never);
  images = [...holders, ...Array.from(methods, imageOf)];
};

/** A function stays, because it comes from a polyfill, and not from data. */
const repair = ({ object, prototype, names, values, descriptors }: Image): boolean => {
  let isRepaired = Reflect.getPrototypeOf(object) !== prototype && Reflect.setPrototypeOf(object, prototype);
  const enumerable = keys(object);
  for (let i = 0; i < enumerable.length; i++) {
    const name = enumerable[i] as string;
    if (descriptors[name] === undefined && typeof object[name] !== 'function') isRepaired = Reflect.deleteProperty(object, name);
  }
  for (let i = 0; i < names.length; i++) {
    const name = names[i] as string;
    const value = Reflect.getOwnPropertyDescriptor(object, name)?.value;
    if (value !== values[i] && typeof value !== 'function')
      isRepaired = Reflect.defineProperty(object, name, descriptors[name] as PropertyDescriptor);
  }
  return isRepaired;
};

/** Undoes the writes of data since `recordBuiltIns`. Returns false if there were none. */
export const repairBuiltIns = (): boolean => {
  let isRepaired = false;
  for (let i = 0; i < images.length; i++) if (!isIntact(images[i] as Image) && repair(images[i] as Image)) isRepaired = true;
  return isRepaired;
};
