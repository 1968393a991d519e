/** Returns the max bracket nesting depth of generated JavaScript, whose strings are in double quotes. */
export const nestingOf = (js: string): number => {
  let [depth, deepest, isInText] = [0, 0, false];
  for (let at = 0; at < js.length; at++) {
    const char = js[at]!;
    if (char === '\\') at++;
    else if (char === '"') isInText = !isInText;
    else if (isInText) continue;
    else if ('([{'.includes(char)) deepest = Math.max(deepest, ++depth);
    else if (')]}'.includes(char)) depth--;
  }
  return deepest;
};
