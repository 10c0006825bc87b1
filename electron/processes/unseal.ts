/**
 * A short-lived process that encrypts or decrypts the sealing key, the key to all of the app's secrets, with a passphrase. If the
 * passphrase is lost, it opens a spare copy of that key instead. The process is separate because Argon2id would block the main process for
 * half a second. When this process exits, the memory with its copy of the passphrase is freed.
 */
import { z } from 'zod';
import { fromHex, toHex } from '../../core/base/bytes.ts';
import { hexOfLength } from '../../core/base/hex-shapes.ts';
import { openDocument, requireAcceptablePassphrase, sealDocument } from '../../core/crypto/sealed-document.ts';
import { systemSealing } from '../../core/platform/home/argon2id.ts';
import { runService } from './service-process.ts';

const documentName = 'sealing-key';
const documentSchema = z.strictObject({ version: z.literal(1), key: hexOfLength(32) });

const sealRequest = z.strictObject({ passphrase: z.string(), key: z.instanceof(Uint8Array) });
const openRequest = z.strictObject({ passphrase: z.string(), sealed: z.instanceof(Uint8Array) });
const homes = z.array(z.string());
const spareRequest = z.union([
  z.strictObject({ homes, phrase: z.string() }),
  z.strictObject({ homes, file: z.string(), passphrase: z.string() }),
]);

/**
 * Recovers the sealing key from a spare copy, with a recovery phrase or a backup. Returns null if no copy matches.
 * The modules are imported on demand, so they do not slow an ordinary unlock.
 */
async function openSpare(value: unknown): Promise<Uint8Array | null> {
  const request = spareRequest.parse(value);
  const { openSpareKey } = await import('../../core/platform/home/spare-key.ts');
  if ('phrase' in request) {
    const { parsePhrase } = await import('../../core/crypto/key-derivation.ts');
    return openSpareKey(request.homes, { phrase: parsePhrase(request.phrase) });
  }
  const { readBackupManifest } = await import('../../core/program/backup/backup.ts');
  return openSpareKey(request.homes, { homeKey: fromHex((await readBackupManifest(request.file, request.passphrase)).homeKey) });
}

runService(async () => ({
  handlers: {
    openSpare,
    seal: async (value: unknown) => {
      const { passphrase, key } = sealRequest.parse(value);
      requireAcceptablePassphrase(passphrase);
      return sealDocument(systemSealing, documentName, { passphrase }, { version: 1, key: toHex(key) });
    },
    open: async (value: unknown) => {
      const { passphrase, sealed } = openRequest.parse(value);
      return fromHex(documentSchema.parse(await openDocument(systemSealing, documentName, { passphrase }, sealed)).key);
    },
  },
  stop: async () => undefined,
}));
