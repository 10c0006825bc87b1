/** Shrinks the validators' caches. The real ones would fill for years, and hide whether the rest of the heap stops growing. */
export * from '../../../../core/ledger/limits.ts';

export const cachedEntriesMax = 512;
export const paceBlocksMax = 32;
export const readTransactionsMax = 256;
