import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin } from 'rolldown';
import type { Mutant } from '../mutants/index.js';
import { SWITCHES, switchedSources } from './switches.js';

/** The id suffix of the second, unchanged copy of a module, which the invariants use. */
const UNCHANGED = '?unchanged';
/** Modules that invariants import in order to check them: the quorums (QuorumValid), and the recovery of an acceptor (DurableReply). */
const CHECKED = ['/quorum.js', '/quorums/quorum-module.js', '/acceptor-log.js'];
/** Modules that the bundle shares with the rest of the process. The command catches the `UsageError` of cli-helpers.js. */
const SHARED = /\/node_modules\/|\/cli-helpers\.js$/;

export interface Planted<Module> {
  readonly module: Module;
  /** Activates the named mutants, and deactivates the others. */
  activate(names: readonly string[]): void;
}

/** Loads the compiled module `entry` from a bundle with its own copy of the product, in which the mutants are planted but inactive. */
export const plant = async <Module>(mutants: readonly Mutant[], entry: URL): Promise<Planted<Module>> => {
  const switches = new Uint8Array(mutants.length);
  Object.defineProperty(globalThis, SWITCHES, { value: switches });
  const directory = mkdtempSync(join(tmpdir(), 'synod-mutants-'));
  const file = join(directory, 'bundle.mjs');
  try {
    await build({
      input: fileURLToPath(entry),
      platform: 'node',
      treeshake: false,
      logLevel: 'silent',
      plugins: [withSources(switchedSources(mutants))],
      output: { file, codeSplitting: false, keepNames: true },
    });
    const module = (await import(pathToFileURL(file).href)) as Module;
    return { module, activate: (names) => switches.set(mutants.map(({ name }) => Number(names.includes(name)))) };
  } finally {
    rmSync(directory, { recursive: true });
  }
};

/** Replaces the text of modules, by URL. The dependencies of invariants are bundled twice, so that a checker does not share a bug. */
const withSources = (sources: ReadonlyMap<string, string>): Plugin => ({
  name: 'mutants',
  async resolveId(specifier, importer) {
    if (importer === undefined) return undefined;
    // Most of the thousands of imports are relative, and each call to the bundler's resolver is costly.
    const resolved = specifier.startsWith('.')
      ? { id: join(dirname(importer), specifier), external: false }
      : await this.resolve(specifier, importer.replace(UNCHANGED, ''));
    if (resolved === null || resolved.external) return resolved;
    const url = pathToFileURL(resolved.id).href;
    if (SHARED.test(url)) return { id: url, external: true };
    const isChecker = importer.endsWith(UNCHANGED) || /[\\/]invariants[\\/]/.test(importer);
    return isChecker && !CHECKED.some((name) => url.endsWith(name)) ? resolved.id + UNCHANGED : resolved.id;
  },
  load(id) {
    const path = id.replace(UNCHANGED, '');
    const url = pathToFileURL(path).href;
    // An assertion would stop the node first, and the purpose of a planted bug is to test the checkers.
    if (id === path && url.endsWith('/core/dist/assertion.js')) return 'export const assertionFailed = () => {};';
    const code = (id === path ? sources.get(url) : undefined) ?? readFileSync(path, 'utf8');
    return { code: code.replaceAll('import.meta.url', JSON.stringify(url)), moduleType: 'js' };
  },
});
