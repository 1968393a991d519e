/** Shortens a text to `maxLength` code points, so that no surrogate pair is split. */
export const truncate = (text: string, maxLength: number): string => {
  const characters = [...text];
  return characters.length > maxLength ? `${characters.slice(0, maxLength - 1).join('')}…` : text;
};
