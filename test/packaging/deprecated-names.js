/** Finds the uses of former names with the compiler, which distinguishes a deprecated member from another of the same name. */
import { createRequire } from 'node:module';

// TypeScript 7 has no JavaScript API. The playground's package has TypeScript 6.
const ts = createRequire(new URL('../../packages/playground/package.json', import.meta.url))('typescript');

const OPTIONS = { module: ts.ModuleKind.NodeNext, lib: ['lib.es2023.d.ts'], types: [], strict: true, jsx: ts.JsxEmit.Preserve };
const compilerHost = ts.createCompilerHost(OPTIONS);
const isDependency = (file) => file.includes('/node_modules/') && !file.startsWith(compilerHost.getDefaultLibLocation());
const host = {
  ...compilerHost,
  jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  getSourceFile: (file, ...rest) => (isDependency(file) ? undefined : compilerHost.getSourceFile(file, ...rest)),
};

const holdsFormerNames = ({ fileName }) => /\/deprecated(\.d)?\.ts$/.test(fileName);

const visit = (node, action) => {
  action(node);
  ts.forEachChild(node, (child) => visit(child, action));
};

/** Returns the file and the name of each import, call or property in `files` that only a `deprecated.ts` declares. */
export const deprecatedUsesIn = (files) => {
  const program = ts.createProgram(files, OPTIONS, host);
  const checker = program.getTypeChecker();
  // Resolving only these names saves most of the time.
  const candidates = new Set();
  for (const source of program.getSourceFiles().filter(holdsFormerNames)) visit(source, ({ name }) => candidates.add(name?.text));

  const symbolOf = (node) => {
    if (ts.isImportSpecifier(node)) return checker.getImmediateAliasedSymbol(checker.getSymbolAtLocation(node.name));
    if (ts.isPropertyAccessExpression(node)) return checker.getSymbolAtLocation(node.name);
    if (ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent))
      return checker.getTypeAtLocation(node.parent).getProperty((node.propertyName ?? node.name).text);
    return undefined;
  };

  const uses = [];
  for (const file of files)
    visit(program.getSourceFile(file), (node) => {
      const name = (node.propertyName ?? node.name)?.text;
      if (name === undefined || !candidates.has(name)) return;
      const declarations = symbolOf(node)?.declarations ?? [];
      if (declarations.length > 0 && declarations.every((each) => holdsFormerNames(each.getSourceFile()))) uses.push({ file, name });
    });
  return uses;
};
