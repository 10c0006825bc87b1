/**
 * Keeps spare copies of the key that opens a home, for a user who forgets the passphrase (docs/spec/app.md, "Recovery").
 * The recovery phrase encrypts one copy. The home key, which every backup of the home contains, encrypts the other.
 * Invariant: opening a copy writes nothing.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { fallBackTo, isAppError } from '../../base/app-error.ts';
import { equalBytes, fromHex, toHex, utf8 } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { openDocument, sealDocument } from '../../crypto/sealed-document.ts';
import { writeFileAtomically } from '../system/atomic-file.ts';
import { subkey } from '../system/keyed-file.ts';
import { systemSealing } from './argon2id.ts';
import { HomeStore } from './home-store.ts';
import { type SpareKind, spareKeyFile } from './spare-key-file.ts';

/** `phrase` must be in its canonical form. Both secrets have 256 random bits, so they need no slow hash. */
export type SpareSecret = { readonly phrase: string } | { readonly homeKey: Uint8Array };

const documentName = 'spare-key';
const spareSchema = z.strictObject({ version: z.literal(1), key: hexOfLength(32) });
const phraseHolder = z.object({ phrase: z.string().nullable() });

/** Writes the copies of `key` that are missing or damaged. Another process may use the home meanwhile. */
export async function saveSpareKeys(home: string, key: Uint8Array): Promise<void> {
  await using store = await HomeStore.openToRead(home, { key });
  const phrase = (await store.read('identity', phraseHolder))?.phrase;
  for (const secret of [...(phrase ? [{ phrase }] : []), { homeKey: store.accessForChild().key }]) {
    const kept = await readCopy(home, secret);
    const isGood = kept !== null && equalBytes(kept, key);
    kept?.fill(0);
    if (isGood) continue;
    const sealed = await sealDocument(systemSealing, documentName, lockOf(secret), { version: 1, key: toHex(key) });
    await writeFileAtomically(join(home, spareKeyFile(kindOf(secret))), sealed);
  }
}

/** Returns the key that opens one of `homes`, or null if the secret belongs to none of them. */
export async function openSpareKey(homes: readonly string[], secret: SpareSecret): Promise<Uint8Array | null> {
  for (const home of homes) {
    const key = await readCopy(home, secret);
    // Check that the key really opens the home. A copy from another installation holds another key, which must never replace the right one.
    const store = key === null ? null : await HomeStore.openToRead(home, { key }).catch(unopened);
    if (store === null) continue;
    await store.close();
    return key;
  }
  return null;
}

async function readCopy(home: string, secret: SpareSecret): Promise<Uint8Array | null> {
  const path = join(home, spareKeyFile(kindOf(secret)));
  if (!existsSync(path)) return null;
  const copy = spareSchema.safeParse(await openDocument(systemSealing, documentName, lockOf(secret), await readFile(path)).catch(unopened));
  return copy.success ? fromHex(copy.data.key) : null;
}

/** Turns a wrong secret or a damaged file into null, so the caller can try the next home. */
const unopened = fallBackTo(null, isAppError);

function kindOf(secret: SpareSecret): SpareKind {
  return 'phrase' in secret ? 'phrase' : 'backup';
}

function lockOf(secret: SpareSecret): { readonly key: Uint8Array } {
  return { key: subkey('phrase' in secret ? utf8(secret.phrase) : secret.homeKey, `spare-key:${kindOf(secret)}`) };
}
