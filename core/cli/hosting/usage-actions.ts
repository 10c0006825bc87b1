/** Implements `vouchsafe member usage` and `member free-storage`, with which an operator manages the room at its storage nodes. */
import type { HomeOptions } from '../homes/unlock.ts';
import { withOperator } from '../network/with-operator.ts';
import { addEntries, addResult, alignedRows, formatSize, print, warn } from '../output/output.ts';

type Options = Omit<HomeOptions, 'home'> & { readonly networkHome: string };

export async function usage(options: Options): Promise<void> {
  const members = await withOperator({ ...options, home: options.networkHome }, (call) => call('ownNetwork.memberUsage', {}));
  addEntries('member usage', members);
  const rows = members.map(({ applicationId, name, pseudonyms, bytes, isRevoked, isFreed }) => {
    const revocation = isFreed ? 'revoked, freed' : 'revoked';
    return [applicationId ?? '-', formatSize(bytes), String(pseudonyms), isRevoked ? revocation : '-', name];
  });
  print(...alignedRows([['application', 'per node', 'accounts', 'note', 'member'], ...rows]));
}

export async function freeStorage(options: Options): Promise<void> {
  const freed = await withOperator({ ...options, home: options.networkHome }, (call) => call('ownNetwork.freeStorage', {}));
  addResult('member free-storage', freed);
  if (freed.pseudonyms === 0) print('No revoked member has storage to free.');
  else print('Your storage nodes will delete the data of all revoked members. Sold data stays as long as its buyer may fetch it.');
  if (freed.waiting > 0)
    warn('Some revocations are not recorded yet. Finish them with `vouchsafe member revoke`, and repeat this command.');
}
