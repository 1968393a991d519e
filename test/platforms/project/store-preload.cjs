// Node.js cannot press Ctrl-C in a Windows console, so input stands for it. The store's nodes inherit this module, and report a clean exit.
if (process.send) process.on('exit', (code) => console.log(`a node exits with ${code}`));
else process.stdin.once('data', () => process.emit('SIGINT'));
