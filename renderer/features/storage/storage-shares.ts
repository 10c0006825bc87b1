/** Computes the segments of the bar that shows a storage node's used and free space. */
import type { ProxyStorageView } from '../../../core/network/operations/operator-views.ts';

export interface StorageShare {
  readonly part: 'ciphertexts' | 'uploads' | 'free';
  readonly bytes: number;
  /** A fraction from 0 to 1. The fractions of all parts add up to 1. */
  readonly share: number;
}

/** Returns the parts of the bar in display order. The free space ends at the quota or with the disk, whichever comes first. */
export function storageShares({ ciphertextBytes, uploadBytes, freeBytes: diskBytes, totalBytesMax }: ProxyStorageView): StorageShare[] {
  const freeBytes = Math.max(0, Math.min(diskBytes, totalBytesMax - ciphertextBytes - uploadBytes));
  const whole = ciphertextBytes + uploadBytes + freeBytes;
  const share = (bytes: number) => (whole === 0 ? 0 : bytes / whole);
  return [
    { part: 'ciphertexts', bytes: ciphertextBytes, share: share(ciphertextBytes) },
    { part: 'uploads', bytes: uploadBytes, share: share(uploadBytes) },
    { part: 'free', bytes: freeBytes, share: whole === 0 ? 1 : share(freeBytes) },
  ];
}

/** Returns the most that the node can hold on its disk, including what it holds now. */
export function diskCapacity({ ciphertextBytes, freeBytes }: ProxyStorageView): number {
  return ciphertextBytes + freeBytes;
}

/** Returns whether the storage node has so little free space that it may soon refuse uploads. */
export function isNearlyFull(storage: ProxyStorageView): boolean {
  return storage.reachable && storage.freeBytes < 2_000_000_000;
}
