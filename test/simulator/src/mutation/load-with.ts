import type { Mutant } from '../mutants/index.js';

/** Imports a compiled module, with `mutant` planted and active if there is one. */
export const loadWith = async <Module>(mutant: Mutant | undefined, entry: URL): Promise<Module> => {
  if (mutant === undefined) return import(entry.href);
  const { plant } = await import('./plant.js');
  const { module, activate } = await plant<Module>([mutant], entry);
  activate([mutant.name]);
  return module;
};
