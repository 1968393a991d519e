/** Lists the public API of a built checkout with the compiler, so that inherited members and deprecated aliases count too. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

// TypeScript 7 has no JavaScript API. The playground's package has TypeScript 6.
const ts = createRequire(new URL('../../packages/playground/package.json', import.meta.url))('typescript');

/** Returns each entry point of the published packages, with its declarations, or its source if that package is not built. */
const entryPointsOf = (root) =>
  readdirSync(join(root, 'packages'))
    .filter((name) => name !== 'playground' && existsSync(join(root, 'packages', name, 'package.json')))
    .flatMap((name) => {
      const folder = join(root, 'packages', name);
      const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
      return Object.entries(exports).map(([path, { types }]) => ({
        entry: path.replace('.', name),
        file: join(folder, existsSync(join(folder, types)) ? types : types.replace('dist', 'src').replace('.d.ts', '.ts')),
      }));
    });

const isPublic = ({ name, declarations: [node] = [] }) =>
  node !== undefined &&
  !/^(#|__)/.test(name) &&
  !(ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) &&
  !node.getSourceFile().fileName.includes('/node_modules/');

const OPTIONS = { module: ts.ModuleKind.NodeNext, lib: ['lib.es2023.d.ts'], types: [], strict: true };
const compilerHost = ts.createCompilerHost(OPTIONS);
const isDependency = (file) => file.includes('/node_modules/') && !file.startsWith(compilerHost.getDefaultLibLocation());

/** Omits the declarations of dependencies, whose members are not listed, and which would take most of the time. */
const host = {
  ...compilerHost,
  jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  getSourceFile: (file, ...rest) => (isDependency(file) ? undefined : compilerHost.getSourceFile(file, ...rest)),
};

/** Returns a line for each export and for each of its members, such as `core Node` and `core Node.stop`. */
export const publicMembersOf = (root) => {
  const entries = entryPointsOf(root);
  const program = ts.createProgram(
    entries.map(({ file }) => file),
    OPTIONS,
    host,
  );
  const checker = program.getTypeChecker();
  const membersOf = (exported) => {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const types = [
      ...(symbol.flags & ts.SymbolFlags.Type ? [checker.getDeclaredTypeOfSymbol(symbol)] : []),
      ...(symbol.flags & ts.SymbolFlags.Value ? [checker.getTypeOfSymbol(symbol)] : []),
    ];
    return types.flatMap((type) => type.getProperties().filter(isPublic)).map(({ name }) => `${exported.name}.${name}`);
  };
  return entries.flatMap(({ entry, file }) =>
    checker
      .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))
      .flatMap((exported) => [exported.name, ...membersOf(exported)])
      .map((name) => `${entry} ${name}`),
  );
};
