import type { Mutant } from './mutant.js';

const FILES = 'packages/durable-actors/src/store/file';
const CATCH_UP = 'packages/core/src/consensus/multi-paxos/learner/catch-up';

/** Bugs in the handling of damaged files and of full disks. The first six restore the behaviour of release 0.7. */
export const actorFileMutants: readonly Mutant[] = [
  {
    name: 'damaged-record-condemns-file',
    file: `${FILES}/scrubber.ts`,
    find: 'this.#progress.damage ??= message;',
    replace: 'this.reporter.condemn(new Error(message));',
    breaks: 'a file with a damaged record stays in use until there is a better copy',
  },
  {
    name: 'lookup-condemns-file',
    file: `${FILES}/row-file.ts`,
    find: 'return this.reporter.stop(cause);',
    replace: 'return this.reporter.condemn(cause);',
    breaks: 'a node that stops at a damaged record uses its file again',
  },
  {
    name: 'failed-transfer-stops-donor',
    file: `${CATCH_UP}/snapshot-transfer.ts`,
    find: "error.code === 'STATE_GONE'",
    replace: 'false',
    breaks: 'a damaged record ends only the transfer that needs it',
  },
  {
    name: 'io-error-counts-as-damage',
    file: `${FILES}/row-files.ts`,
    find: 'cause instanceof DamagedFileError || cause instanceof SynodError',
    replace: 'true',
    breaks: 'only proven damage makes a node give up its file',
  },
  {
    name: 'pinned-snapshot-fills-disk',
    file: `${FILES}/row-file.ts`,
    find: 'isShort && pin.spareBytes < 0',
    replace: 'false',
    breaks: 'a snapshot ends before it fills the disk',
  },
  {
    name: 'unknown-file-deleted',
    file: `${FILES}/row-files.ts`,
    find: 'this.#known.has(name) || this.#isUnfinished(name)',
    replace: 'true',
    breaks: 'a file of which the log has no record is kept',
  },
  {
    name: 'leftover-file-kept',
    file: `${FILES}/disk-state.ts`,
    find: 'this.#requiredFiles.adoptAll();',
    replace: ';',
    breaks: 'a start deletes the files that its checkpoint has superseded',
  },
  {
    name: 'condemned-file-deleted',
    file: `${FILES}/row-files.ts`,
    find: 'this.directory.condemn(source.name);',
    replace: 'this.directory.remove(source.name);',
    breaks: 'a condemned file is kept until there is a better copy',
  },
  {
    name: 'needed-record-condemns-nothing',
    file: `${FILES}/disk-state.ts`,
    find: "this.damage?.code === 'STATE_LOST'",
    replace: 'false',
    breaks: 'a node does not replay a log that needs a damaged record',
  },
  {
    name: 'damaged-file-never-replaced',
    file: `${CATCH_UP}/snapshot-admission.ts`,
    find: 'if (donor === undefined)',
    replace: 'if (true)',
    breaks: 'a replica with a damaged record fetches a copy',
  },
  {
    name: 'outdated-file-deleted-behind-minority',
    file: `${CATCH_UP}/snapshot-admission.ts`,
    find: 'isMajority(ahead.length, healthContext.membershipView)',
    replace: 'ahead.length > 0',
    breaks: 'an outdated file is deleted only if an intact majority is ahead of it',
  },
  {
    name: 'scrub-ignores-count',
    file: `${FILES}/scrubber.ts`,
    find: 'if (found !== entries)',
    replace: 'if (false)',
    breaks: 'the scrub finds hidden records',
  },
  {
    name: 'scrub-forgets-progress',
    file: `${FILES}/scrubber.ts`,
    find: 'parseProgress(this.file.note.read())',
    replace: 'undefined',
    breaks: 'the scrub resumes after a restart',
  },
];
