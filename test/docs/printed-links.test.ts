// Error messages, alerts and `--help` name these places, so none may disappear.
import { expect, test } from 'vitest';
import { textOf } from './blocks.js';

/** Each printed path or anchor, with text that shows that the page still covers, or links to, what the messages promise. */
const PRINTED: Readonly<Record<string, readonly string[]>> = {
  'docs/backup.md': ['# Restore a backup', '# Disaster recovery'],
  'docs/change-a-deployment.md': ['change its protocol', '# Change the storage', 'quorums'],
  'docs/install.md': ['bundle'],
  'docs/membership.md': ['# Replace a failed node'],
  'docs/performance.md': ['memory budget', '# When a node runs out of memory'],
  'docs/reference/determinism.md': ['# Recover from `REPLAY_DIFFERS`', 'changedReplay'],
  'docs/security.md': ['Create the certificates'],
  'docs/troubleshooting.md#undo-a-repair': ['# Undo a repair\n'],
  'docs/upgrade-your-application.md': ['version'],
  'docs/upgrade.md': ['upgrade(', 'log format', 'Logs of earlier releases'],
  'examples/deploy/README.md': ['# Back up and restore'],
};

test.each(Object.entries(PRINTED))('%s still has what messages refer to', (link, topics) => {
  const text = textOf(link.replace(/#.*/, ''));
  expect(topics.filter((topic) => !text.includes(topic))).toEqual([]);
});
