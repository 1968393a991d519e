/**
 * Keeps renamed members of a class available under their former names. `aliases` maps each former name to the current one. Only a
 * `deprecated.ts` calls this, and it declares the former names too.
 */
export const aliasMembers = <T extends object>(
  { prototype }: { readonly prototype: T },
  aliases: { readonly [Former in keyof T]?: keyof T },
): void => {
  for (const [former, current] of Object.entries(aliases) as [string, keyof T][])
    Object.defineProperty(prototype, former, {
      configurable: true,
      get(this: T) {
        return this[current];
      },
      set(this: T, value: T[keyof T]) {
        this[current] = value;
      },
    });
};
