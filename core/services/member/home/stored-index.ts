/** Reads the stored index while the chain is unreachable (docs/spec/chain-index.md#offline). */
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
 * Reads for a statement or an export, which waits for a slow chain even in a window.
 * If the chain is unreachable, `read` runs on the stored index and gets that index's time, which its result must state.
 * @throws AppError `CHAIN_UNREACHABLE` if the home has no index
 */
export function readWithAge<Value>(home: ReadingHome, read: (asOfMs: number | undefined) => Promise<Value>): Promise<Value> {
  const { index } = home;
  const work = async () => {
    const { trouble, checkedAtMs } = await orStoredIndex(home, () => index.read(() => index.status()));
    const asOfMs = trouble === null || checkedAtMs === null ? undefined : checkedAtMs;
    return index.reading(() => read(asOfMs), { orOld: true });
  };
  // Once the chain is known to be away, the user need not wait for another timeout.
  return index.reading(work, { orOld: index.status().trouble === 'offline' });
}
