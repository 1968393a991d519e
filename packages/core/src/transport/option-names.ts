/**
 * Resolves an option alias: renames `other`, the name that other transports use, to this transport's `name`. `refuse` must throw the given
 * message.
 */
export const resolveOptionAlias = <Options extends object>(
  options: Options,
  name: string,
  other: string,
  refuse: (message: string) => never,
): Options => {
  const { [other]: given, ...rest } = options as Readonly<Record<string, unknown>>;
  if (given === undefined) return options;
  if (rest[name] !== undefined) refuse(`${name} and ${other} are two names of one option; give one of them`);
  return { ...rest, [name]: given } as Options;
};
