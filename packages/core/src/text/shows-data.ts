/** True if `SYNOD_SHOW_DATA` lets status, events, logs and error messages quote the contents of commands and of the state. */
export const showsData = (): boolean => {
  const { process } = globalThis as { readonly process?: { readonly env?: Readonly<Record<string, string | undefined>> } };
  const value = process?.env?.SYNOD_SHOW_DATA;
  return value === '1' || value === 'true';
};
