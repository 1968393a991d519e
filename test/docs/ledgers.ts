import { replicated } from '@synod/core';

// The versions of an application, as `docs/upgrade-your-application.md` shows them.

type Claim = { readonly tenant: string; readonly owner: string };

export const first = replicated({
  name: 'ledger',
  initial: { owners: {} as Record<string, string> },
  commands: {
    claim: (value, { tenant, owner }: Claim) => (value.owners[tenant] ??= owner),
    release: (value, tenant: string) => delete value.owners[tenant],
  },
  reads: { ownerOf: (value, tenant: string) => value.owners[tenant] ?? null },
});

/** One more command. */
export const withTransfer = first.next({
  commands: { transfer: (value, { tenant, owner }: Claim) => (value.owners[tenant] = owner) },
});

/** One more field. */
export const withTransferCount = withTransfer.next({
  migrate: (old) => ({ ...old, transfers: 0 }),
  commands: {
    transfer: (value, { tenant, owner }: Claim) => {
      value.transfers++;
      return (value.owners[tenant] = owner);
    },
  },
  reads: { transfers: (value) => value.transfers },
});

/** Another rule for an old command, without one command and one field. */
export const withoutRelease = replicated({
  version: 4,
  before: withTransferCount,
  migrate: ({ owners }) => ({ owners }),
  commands: {
    // Owners are written in lower case from now on.
    claim: (value, { tenant, owner }: Claim) => (value.owners[tenant] ??= owner.toLowerCase()),
    transfer: (value, { tenant, owner }: Claim) => (value.owners[tenant] = owner.toLowerCase()),
  },
  reads: { ownerOf: (value, tenant: string) => value.owners[tenant] ?? null },
});
