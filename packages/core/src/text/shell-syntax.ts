/** Each pattern is long or anchored enough that a random password with punctuation almost never matches. */
const PATTERNS = [
  // The whole value: $(command), <(command), ${NAME}, `command`, and the {{ name }} of a template.
  /^([$<]\(.*\)|\$\{.*\}|`.*`|\$?\{\{.*\}\})$/,
  // The whole value: $NAME, $some_name, $env:NAME, %NAME%, and a command that was cut off at its first space.
  /^(\$([A-Z_][A-Z\d_]*|[a-z]+(_[a-z\d]+)+|env:\w+|\([a-z]+)|%[A-Za-z_]\w+%)$/,
  // Within other text: a variable in upper case, or a command with arguments.
  /\$[{(][A-Z_]{4}[A-Z\d_]{0,64}[}):]|(\$\(|`)[\w./<-]{1,200} /,
];

/** Returns why a secret must be refused, if it looks like syntax that a shell or a template should have replaced. */
export const shellSyntaxProblem = (secret: string): string | undefined =>
  PATTERNS.some((pattern) => pattern.test(secret.trim().replace(/^["']|["']$/g, '')))
    ? 'the value is shell syntax that was not expanded, so anyone can guess it. Write the secret itself'
    : undefined;
