/** Reads the exports of every entry point from the built declarations, for the API reference. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { entryPoints, root } from '../workspace/packages.js';

// TypeScript 7 has no JavaScript API. The playground's package has TypeScript 6.
const ts = createRequire(join(root, 'packages/playground/package.json'))('typescript');

const KINDS = [
  [ts.SymbolFlags.Class, 'class'],
  [ts.SymbolFlags.Function, 'function'],
  [ts.SymbolFlags.Value, 'constant'],
  [ts.SymbolFlags.Type, 'type'],
];

const isHidden = (node) => ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'internal');

const commentOf = (node) => {
  const documented = ts.isVariableDeclaration(node) ? node.parent.parent : node;
  return ts.getTextOfJSDocComment(documented.jsDoc?.at(-1)?.comment) ?? '';
};

/** Returns a node's source without comments, `export` and `declare`, and without the paths of inline imports. */
const sourceOf = (text) =>
  text
    .replace(/^\s*\/\*\*[\s\S]*?\*\/\n/gm, '')
    .replace(/^(export )?(declare )?/, '')
    .replace(/import\(["'][^"']*["']\)\./g, '')
    .replace(/;$/, '');

const oneLine = (text) => sourceOf(text).replace(/\s+/g, ' ');

/** Returns the signature of a function, which may be declared as a constant. */
const signatureOf = (node) => {
  if (ts.isFunctionDeclaration(node)) return node;
  return ts.isVariableDeclaration(node) && node.type !== undefined && ts.isFunctionTypeNode(node.type) ? node.type : undefined;
};

const parameterNameOf = ({ name }) => (ts.isIdentifier(name) ? name.text : 'options');

const functionText = (name, { typeParameters, parameters, type }) => {
  const head = `function ${name}${typeParameters ? `<${typeParameters.map((one) => oneLine(one.getText())).join(', ')}>` : ''}`;
  const list = parameters.map(
    (one) =>
      `${one.dotDotDotToken ? '...' : ''}${parameterNameOf(one)}${one.questionToken ? '?' : ''}: ${oneLine(one.type?.getText() ?? '')}`,
  );
  const result = oneLine(type?.getText() ?? 'void');
  const short = `${head}(${list.join(', ')}): ${result}`;
  return short.length <= 76 || list.length === 0 ? short : `${head}(\n  ${list.join(',\n  ')}\n): ${result}`;
};

const hasMembers = (node) => ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node);

const declarationText = (name, node) => {
  const signature = signatureOf(node);
  if (signature !== undefined) return functionText(name, signature);
  if (hasMembers(node)) return sourceOf(node.getSourceFile().text.slice(node.getStart(), node.members.pos - 1)).trim();
  return `${ts.isVariableDeclaration(node) ? 'const ' : ''}${sourceOf(node.getText())}`;
};

const isPublic = (member) =>
  !isHidden(member) &&
  !(ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private) &&
  !/^(#|\[|['"]~)/.test(member.name?.getText() ?? '');

const memberOf = (node) => ({ text: oneLine(node.getText()).replace(/^readonly /, ''), comment: commentOf(node) });

/** Returns the fields of a parameter that is an object of options. */
const fieldsOf = (checker, parameter) => {
  const type = checker.getNonNullableType(checker.getTypeAtLocation(parameter));
  const fields = (type.isUnion() ? type.types : [type])
    .flatMap((one) => checker.getPropertiesOfType(one))
    .map((field) => field.declarations?.[0])
    .filter((node) => node !== undefined && (ts.isPropertySignature(node) || ts.isMethodSignature(node)))
    .filter((node) => !node.getSourceFile().fileName.includes('/node_modules/') && isPublic(node))
    .filter((node) => !['never', 'undefined'].includes(node.type?.getText()));
  return fields.filter((node, i) => fields.findIndex((other) => other.name.getText() === node.name.getText()) === i).map(memberOf);
};

const describe = (checker, name, symbol) => {
  const declarations = symbol.declarations.filter((node) => !isHidden(node) && !ts.isSourceFile(node));
  if (declarations.length === 0) return undefined;
  const signature = signatureOf(declarations[0]);
  return {
    name,
    kind: signature === undefined ? KINDS.find(([flags]) => symbol.flags & flags)[1] : 'function',
    declarations: declarations.map((node) => ({ text: declarationText(name, node), comment: commentOf(node) })),
    members: declarations.filter(hasMembers).flatMap(({ members }) => members.filter(isPublic).map(memberOf)),
    parameters: (signature?.parameters ?? []).map((one) => ({ name: parameterNameOf(one), fields: () => fieldsOf(checker, one) })),
  };
};

/** Returns the public entry points, each with its exports sorted by name. */
export const readExports = () => {
  const entries = entryPoints();
  const program = ts.createProgram(
    entries.map(({ file }) => file),
    { module: ts.ModuleKind.NodeNext, lib: ['lib.esnext.d.ts'], types: [], strict: true, noEmit: true },
  );
  const checker = program.getTypeChecker();
  const exportOf = (exported) => {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    return (symbol.declarations && describe(checker, exported.name, symbol)) ?? [];
  };
  return entries.map(({ name, file }) => {
    const source = program.getSourceFile(file);
    if (source === undefined) throw new Error(`${name} is not built; run npm run build`);
    const exports = checker.getExportsOfModule(checker.getSymbolAtLocation(source)).flatMap(exportOf);
    return { name, exports: exports.sort((a, b) => a.name.localeCompare(b.name, 'en')) };
  });
};
