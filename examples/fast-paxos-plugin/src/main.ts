await import('./simulate.ts');
await import('./rollout.ts');
