/**
 * Accepts an alternative name for a transport option: returns the options with `other`, the name that other transports use, renamed to
 * `name`. If both are given, calls `refuse`, which must throw the given message.
 */
export const resolveOptionAlias = <Options extends object>(
  options: Options,
  name: string,
  other: string,
  refuse: (message: string) => never,
): Options => {
  const { [other]: value, ...rest } = options as Readonly<Record<string, unknown>>;
  if (value === undefined) return options;
  if (rest[name] !== undefined) refuse(`${name} and ${other} are two names of one option; give one of them`);
  return { ...rest, [name]: value } as Options;
};
