/** Asks TypeScript's language service, as an editor does, which names of the published declarations it strikes out. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { declarations } from '../../scripts/distribution/declarations.js';
import { entryPoints, packageNames, root } from '../../scripts/workspace/packages.js';

// TypeScript 7 has no JavaScript API. The playground's package has TypeScript 6.
const ts = createRequire(join(root, 'packages/playground/package.json'))('typescript');

const entries = entryPoints();
const files = new Map(
  packageNames().flatMap((name) => [...declarations(name)].map(([path, text]) => [join(root, 'packages', name, 'dist', path), text])),
);
const roots = entries.map(({ file }) => file);
const options = {
  module: ts.ModuleKind.Preserve,
  moduleDetection: ts.ModuleDetectionKind.Force,
  lib: ['lib.es2023.d.ts'],
  types: [],
  paths: Object.fromEntries(
    entries.flatMap(({ name, file }) => [name, name === 'synod' ? '@synod/core' : `@${name}`].map((specifier) => [specifier, [file]])),
  ),
};
const service = ts.createLanguageService({
  getCompilationSettings: () => options,
  getCurrentDirectory: () => root,
  getDefaultLibFileName: ts.getDefaultLibFilePath,
  getProjectVersion: () => String(roots.length),
  getScriptFileNames: () => [...roots],
  getScriptVersion: () => '',
  getScriptSnapshot: (file) => ts.ScriptSnapshot.fromString(files.get(file) ?? ts.sys.readFile(file)),
  fileExists: (file) => files.has(file),
  readFile: (file) => files.get(file),
});

/** Returns the struck-out names in each of the source texts. */
export const struckOutIn = (texts) => {
  const paths = texts.map((_, i) => join(root, `source-${roots.length + i}.ts`));
  for (const [i, path] of paths.entries()) files.set(path, texts[i]);
  roots.push(...paths);
  return paths.map((path, i) => {
    const found = service.getSuggestionDiagnostics(path).filter(({ reportsDeprecated }) => reportsDeprecated);
    return [...new Set(found.map(({ start, length }) => texts[i].slice(start, start + length)))];
  });
};

const isHidden = (node) =>
  node.getSourceFile().fileName.endsWith('/deprecated.d.ts') ||
  (ts.isExportSpecifier(node) && ts.getJSDocTags(node.parent.parent).some(({ tagName }) => /^(internal|deprecated)$/.test(tagName.text)));

/** Returns each entry point with its exports. Those that come from a `deprecated.ts` or from a tagged statement are also in `hidden`. */
export const publishedExports = () => {
  const program = service.getProgram();
  const checker = program.getTypeChecker();
  return entries.map(({ name: entry, file }) => {
    const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
    const hidden = symbols.filter((symbol) => symbol.declarations.every(isHidden));
    return { entry, names: symbols.map(({ name }) => name), hidden: hidden.map(({ name }) => name) };
  });
};
