/**
 * Lets lists and exports work offline. Each home keeps a local index of the chain, which a read normally brings up to date first.
 * If the chain is unreachable, these helpers fall back to the index as it was last stored (docs/spec/verified-reads.md#offline).
 */
import { isAppError } from '../../../base/app-error.ts';
import type { ReadingHome } from './ports.ts';

/** Runs `read` on the current index. If the chain is unreachable, runs it on the stored index. @throws AppError `CHAIN_UNREACHABLE` */
export async function orStoredIndex<Value>({ index }: ReadingHome, read: () => Promise<Value>): Promise<Value> {
  try {
    return await read();
  } catch (error) {
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    return index.reading(read, { orOld: true });
  }
}

/**
 * Runs `read` for a statement or an export, which should be current, and so waits for a slow chain even in the app.
 * If the chain is unreachable, `read` runs on the stored index.
 * It then gets that index's time as `asOfMs`, and must state it in its result.
 * @throws AppError `CHAIN_UNREACHABLE` if the home has no index
 */
export function readWithAge<Value>(home: ReadingHome, read: (asOfMs: number | undefined) => Promise<Value>): Promise<Value> {
  const { index } = home;
  const work = async () => {
    const { trouble, checkedAtMs } = await orStoredIndex(home, () => index.read(() => index.status()));
    const asOfMs = trouble === null || checkedAtMs === null ? undefined : checkedAtMs;
    return index.reading(() => read(asOfMs), { orOld: true });
  };
  // If the chain is already known to be unreachable, do not make the user wait for another timeout.
  return index.reading(work, { orOld: index.status().trouble === 'offline' });
}
