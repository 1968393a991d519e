import { replicated } from '@synod/core';

// The versions of an application, as `docs/upgrade-your-application.md` shows them.

type Claim = { readonly tenant: string; readonly owner: string };

export const first = replicated({
  name: 'ledger',
  initial: { owners: {} as Record<string, string> },
  commands: { claim: (value, { tenant, owner }: Claim) => (value.owners[tenant] ??= owner) },
  reads: { ownerOf: (value, tenant: string) => value.owners[tenant] ?? null },
});

export const withTransfer = first.next({
  commands: { transfer: (value, { tenant, owner }: Claim) => (value.owners[tenant] = owner) },
});

export const withTransferCount = withTransfer.next({
  migrate: (old) => ({ ...old, transfers: 0 }),
  reads: { transfers: (value) => value.transfers },
});

export const onlyNewest = replicated({
  name: 'ledger',
  version: 3,
  initial: { owners: {} as Record<string, string>, transfers: 0 }, // Only for a new cluster.
  commands: {
    claim: (value, { tenant, owner }: Claim) => (value.owners[tenant] ??= owner),
    transfer: (value, { tenant, owner }: Claim) => (value.owners[tenant] = owner),
  },
  reads: { ownerOf: (value, tenant: string) => value.owners[tenant] ?? null, transfers: (value) => value.transfers },
});
