/** Truncates a string to `most` characters, ending it with an ellipsis. */
export const short = (text: string, most: number): string => (text.length > most ? `${text.slice(0, most - 1)}…` : text);
