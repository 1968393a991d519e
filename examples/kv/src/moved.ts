/** Runs a program of the store, which has moved to the package `@synod/redis-store`, and prints the new command. */
export const moved = async (program: 'cli' | 'demo' | 'main' | 'members' | 'start'): Promise<void> => {
  const command = program === 'main' ? 'node' : program;
  console.error(`examples/kv is now @synod/redis-store: instead of ${program}.js, run "npx @synod/redis-store ${command}"`);
  await import(new URL(`./${program}.js`, import.meta.resolve('@synod/redis-store')).href);
};
