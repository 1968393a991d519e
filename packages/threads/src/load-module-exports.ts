/** Imports a module, and returns its exports by name. Members of its default export are included as `default.NAME`. */
export const importExports = async (module: string): Promise<ReadonlyMap<string, unknown>> => {
  const exported: Readonly<Record<string, unknown>> = await import(module);
  // The default export of a CommonJS module contains all of its exports, while only some of them are also named exports.
  const { default: defaultExport } = exported;
  const nested = typeof defaultExport === 'object' && defaultExport !== null ? Object.entries(defaultExport) : [];
  return new Map([...Object.entries(exported), ...nested.map(([name, value]) => [`default.${name}`, value] as const)]);
};
