/**
 * `synod` must install without `@synod/core`, and `@synod/core` without `synod`, so a project that has both has the same chunks on disk twice. No
 * package manager can merge them, and a static import cannot fall back from one to the other. Each chunk therefore keeps its exports in a global
 * registry, keyed by the build: the first copy that is imported runs, and the other copy re-exports its values.
 */
import { parseAst } from 'rolldown/parseAst';
import { parseSync } from 'rolldown/utils';

const REGISTRY = '(globalThis[Symbol.for("synod.modules")] ??= {})';

const isImport = (statement) => Boolean(statement.source);

/** Wraps the body of a chunk. Every line of the body keeps its number, so the source map stays valid. */
export const evaluateOnce = (code, key) => {
  const { body } = parseAst(code);
  const exports = body.find((statement) => statement.type === 'ExportNamedDeclaration' && !isImport(statement));
  if (exports === undefined) return code;
  const imports = body.filter(isImport);
  const imported = imports.flatMap(({ specifiers = [] }) => specifiers.map(({ local }) => local.name));
  const own = [...new Set(exports.specifiers.map(({ local }) => local.name))].filter((name) => !imported.includes(name));
  if (own.length === 0) return code;

  const mutable = body
    .filter(({ kind }) => kind === 'let')
    .flatMap(({ declarations }) => declarations.map(({ id }) => id.name))
    .find((name) => own.includes(name));
  if (mutable !== undefined)
    throw new Error(`${key} exports the variable ${mutable}, whose changes importers would miss: export a function`);

  const start = imports.at(-1)?.end ?? 0;
  const names = `{ ${own.join(', ')} }`;
  const wrapped = [
    code.slice(0, start),
    `const ${names} = ${REGISTRY}[${JSON.stringify(key)}] ??= (() => {`,
    code.slice(start, exports.start),
    `return ${names}; })(); `,
    code.slice(exports.start),
  ].join('');
  // A top-level await, for example, is invalid in a function body. Unlike `parseAst`, this does not build the tree in JavaScript.
  const [error] = parseSync('chunk.js', wrapped, { sourceType: 'module' }).errors;
  if (error !== undefined) throw new Error(`${key} cannot run as a function body: ${error.message}`);
  return wrapped;
};
