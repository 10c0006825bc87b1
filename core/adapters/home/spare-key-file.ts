/** Names the files of spare-key.ts. The app's main process looks for them without loading any cryptography. */

/** What opens a spare key: the recovery phrase, or a backup with its passphrase. */
export type SpareKind = 'phrase' | 'backup';

export function spareKeyFile(kind: SpareKind): string {
  return `spare-key.${kind}`;
}
