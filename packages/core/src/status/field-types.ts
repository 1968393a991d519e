/** `T` without its index signature, so that a name that it does not declare is a compile error. */
export type Closed<T> = { [Name in keyof T as string extends Name ? never : Name]: T[Name] };

/** The fields of `T`, each of which may be absent or undefined. */
export type Optional<T> = { [Name in keyof T]?: T[Name] | undefined };
