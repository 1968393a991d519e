await import('./simulate.js');
await import('./rollout.js');
