/** Imports the module, and returns its exports by name. */
export const importExports = async (module: string): Promise<ReadonlyMap<string, unknown>> => {
  const exported: Readonly<Record<string, unknown>> = await import(module);
  // The default export of a CommonJS module contains all of its exports, while only some of them are also named exports.
  const { default: whole } = exported;
  const nested = typeof whole === 'object' && whole !== null ? Object.entries(whole) : [];
  return new Map([...Object.entries(exported), ...nested.map(([name, value]) => [`default.${name}`, value] as const)]);
};
