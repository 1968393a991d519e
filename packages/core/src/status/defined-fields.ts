/** Returns the fields that are not undefined. Use it in place of conditional spreads, in which the compiler accepts a misspelled name. */
export const definedFields = <T = never>(
  fields: NoInfer<{ [Name in keyof T]: undefined extends T[Name] ? T[Name] | undefined : T[Name] }>,
): T => {
  const defined: Partial<typeof fields> = {};
  for (const name in fields) if (fields[name] !== undefined) defined[name] = fields[name];
  return defined as T;
};
