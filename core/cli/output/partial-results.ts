/**
 * Lets commands that list a home's entries show partial results while the network's key service (PKG) or the chain is offline.
 * A failed query returns its error instead of throwing it, and the errors are printed at the end.
 */
import { AppError } from '../../base/app-error.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RoleName } from '../../platform/operations/shapes.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import { printError, setExitCode } from './output.ts';

/** Runs a query and returns its result or its error. */
export type Ask = <Result>(question: () => Promise<Result>) => Promise<Result | AppError>;

/**
 * Runs `work`, which makes its queries through `ask`.
 * If any query failed, this function then prints one error for each error code, and sets the exit status to 1.
 */
export async function askingOthers(work: (ask: Ask) => Promise<void>): Promise<void> {
  const failures = new Map<string, AppError>();
  await work(async (question) => {
    // Once the chain was unreachable, skip all further queries, because each attempt may take minutes.
    const silent = failures.get('CHAIN_UNREACHABLE');
    if (silent !== undefined) return silent;
    try {
      return await question();
    } catch (error) {
      if (!(error instanceof AppError)) throw error;
      if (!failures.has(error.code)) failures.set(error.code, error);
      return error;
    }
  });
  for (const error of failures.values()) printError(error);
  if (failures.size > 0) setExitCode(1);
}

/**
 * Passes the home's offers or purchases to `show`. The chain is queried only if `needsChain` is true for at least one record.
 * If that query fails, `show` gets the stored records together with the error.
 */
export async function showRecords(
  call: Call,
  side: RoleName,
  needsChain: (record: OfferView) => boolean,
  show: (records: readonly OfferView[], failure: AppError | null) => Promise<void> | void,
): Promise<void> {
  const stored = (await call('offer.list', { side, records: 'alone' })).items;
  if (!stored.some(needsChain)) return show(stored, null);
  await askingOthers(async (ask) => {
    const read = await ask(() => call('offer.list', { side, records: 'with-chain' }));
    if (read instanceof AppError) await show(stored, read);
    else await show(read.items, null);
  });
}
