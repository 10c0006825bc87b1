/**
 * Implements `vouchsafe fees`, which shows or changes the highest fee that a member will pay for one transaction.
 * Fees arise only if the network uses an external blockchain.
 */
import { formatCoins } from '../../base/coins.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { parseCoins } from '../input/arguments.ts';
import { addResult, print } from '../output/output.ts';

export async function fees(options: HomeOptions & { readonly limit?: string }): Promise<void> {
  const wanted = options.limit === undefined ? undefined : String(parseCoins(options.limit, '--limit'));
  const view = await withMember(options, (call) =>
    wanted === undefined ? call('fees.get', {}) : call('fees.setLimit', { limit: wanted }),
  );
  const limit = formatCoins(BigInt(view.limit));
  addResult('fees', { limit, chargesFees: view.chargesFees });
  print(`The fee limit is ${limit} ${limit === '1' ? 'coin' : 'coins'} for one transaction.`);
  if (!view.chargesFees) print('This network has its own chain, which charges no fees.');
}
