import { spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import { ofEvent, service } from '@synod/core';

/** Number of keep-alive messages per watchdog timeout. */
const PINGS_PER_TIMEOUT = 4;
/**
 * Node.js cannot write to systemd's datagram socket, so a shell passes each line of its input to `systemd-notify`. It is started once,
 * before the state is loaded, because forking a large process is slow.
 */
const RELAY_SCRIPT = 'while read -r message; do systemd-notify "$message"; done';

/**
 * A node part for a systemd service with `Type=notify` and `NotifyAccess=all`. It reports when the node has started. With `WatchdogSec`, it
 * then sends keep-alive messages from the main thread, so that systemd restarts a node that hangs. Outside such a service it does nothing.
 */
export const systemdWatchdog = (): ReturnType<typeof service> =>
  service((node) => {
    let relay: Writable | undefined;
    let timer: NodeJS.Timeout | undefined;
    const onStarted = (): void => {
      relay?.write('READY=1\n');
      clearInterval(timer);
      const timeoutMs = Number(process.env.WATCHDOG_USEC) / 1000;
      if (timeoutMs > 0) timer = setInterval(() => relay?.write('WATCHDOG=1\n'), timeoutMs / PINGS_PER_TIMEOUT).unref();
    };
    return {
      start: async () => {
        if (!process.env.NOTIFY_SOCKET) return;
        const shell = spawn('/bin/sh', ['-c', RELAY_SCRIPT], { stdio: ['pipe', 'ignore', 'inherit'] });
        await new Promise((resolve, reject) => shell.once('spawn', resolve).once('error', reject));
        shell.unref();
        // If the shell is killed, the messages cease, and systemd restarts the service.
        relay = shell.stdin.on('error', () => {});
        // A node that waits for its cluster must not block the command that starts them one after another.
        node.events$.pipe(ofEvent('started', 'waiting')).subscribe(() => onStarted());
      },
      stop: async () => {
        clearInterval(timer);
        relay?.end();
      },
    };
  });
