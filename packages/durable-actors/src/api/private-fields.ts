/* Finds assignments to `#private` fields in the source of a class, because nothing can observe them at run time. */

/** Matches a comment, a string, or a regular expression, which is a slash where no operand has ended. */
const LITERAL =
  /\/\/.*|\/\*[\s\S]*?\*\/|'(?:\\[\s\S]|[^'\\\n])*'|"(?:\\[\s\S]|[^"\\\n])*"|(?<=(?:[(,=:[!&|?{;>]|\breturn)\s*)\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n[])+\//y;
/** Matches the text of a template up to its end or its next substitution. */
const TEMPLATE_TEXT = /(?:\\[\s\S]|[^`\\$]|\$(?!\{))*(`|\$\{)/y;

const NAME = String.raw`#[\p{ID_Continue}$]+`;
const DECLARATION = new RegExp(String.raw`(?<!\.|\bstatic\s*)(${NAME})(?![\p{ID_Continue}$]|\s*\()`, 'gu');
const ASSIGNMENTS = [
  String.raw`\.(${NAME})\s*(?:(?:[-+*/%&|^]|\*\*|<<|>>>?|&&|\|\||\?\?)?=(?!=)|\+\+|--)`,
  String.raw`(?:\+\+|--) *[\w$]+\.(${NAME})(?![\p{ID_Continue}$]|\s*[.[(?])`,
  // The target of a destructuring assignment.
  String.raw`(?:(?<![\w$\])] *)\[|[,:]|\.\.\.)\s*[\w$]+\.(${NAME})\s*(?:,[^;=()[\]{}]*)?[\]}]\s*=(?![=>])`,
].map((pattern) => new RegExp(pattern, 'gu'));

const matchAt = (pattern: RegExp, source: string, position: number): RegExpExecArray | null => {
  pattern.lastIndex = position;
  return pattern.exec(source);
};

/** Returns the code of a class without its literals and its constructor, and the part of that which is directly in its body. */
const splitSource = (source: string): { code: string; body: string } => {
  let [code, body] = ['', ''];
  /** The open brackets. A backtick stands for a substitution in a template. */
  const open: string[] = [];
  let isInConstructor = false;
  for (let i = 0; i < source.length;) {
    const character = source[i] as string;
    const literal = '/\'"'.includes(character) ? matchAt(LITERAL, source, i) : null;
    i += literal?.[0].length ?? 1;
    if (literal !== null) continue;
    if (character === '`' || (character === '}' && open.at(-1) === '`')) {
      if (character === '}') open.pop();
      const [text = '', end] = matchAt(TEMPLATE_TEXT, source, i) ?? [];
      i += text.length;
      if (end === '${') open.push('`');
      code += ' ';
      continue;
    }
    if (character === '(' && open.length === 1) isInConstructor ||= /(?<![.#\w$])constructor\s*$/.test(body.slice(-64));
    if (open.length === 1) body += character;
    if (!isInConstructor) code += character;
    if ('({['.includes(character)) open.push(character);
    else if (')}]'.includes(character)) open.pop();
    if (character === '}' && open.length === 1) isInConstructor = false;
  }
  return { code, body };
};

/** Returns the name of a `#private` instance field that a class assigns outside its constructor. */
export const findAssignedPrivateField = (source: string): string | undefined => {
  if (!source.includes('.#')) return undefined;
  const { code, body } = splitSource(source);
  const fields = new Set(Array.from(body.matchAll(DECLARATION), ([, name]) => name));
  return ASSIGNMENTS.flatMap((pattern) => Array.from(code.matchAll(pattern), ([, name]) => name)).find((name) => fields.has(name));
};
