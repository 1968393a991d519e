/**
 * Matches control characters, line and paragraph separators, lone surrogates, invisible characters and bidirectional controls. Joiners are
 * excluded, because some languages and emoji need them.
 */
const UNSAFE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\u{AD}\u{61C}\u{200B}\u{200E}\u{200F}\u{202A}-\u{202E}\u{2060}-\u{206F}\u{FEFF}]/gu;

const ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/**
 * Sanitizes untrusted text for one line of human-readable output, so that it cannot inject a line break or a terminal control sequence.
 * Unsafe characters are escaped as in JSON, such as `\n` and `\u001b`. Safe text is unchanged, so the function is idempotent.
 */
export const oneLine = (text: string): string =>
  text.replace(UNSAFE, (found) => ESCAPES[found] ?? `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);
