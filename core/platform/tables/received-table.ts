/**
 * Compares a payload (the decrypted content of a dataset's file) with the dataset's record on the chain (docs/spec/trade.md#the-check).
 * A buyer runs this check before confirming a sale.
 * If the buyer complains, the judges run the same check, so both reach the same result.
 */

import { mkdir, rm } from 'node:fs/promises';
import { ByteSource } from '../../base/byte-source.ts';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { english } from '../../base/sentence.ts';
import type { FieldHash } from '../../dataset/field.ts';
import { type Commitment, commitTable } from '../../dataset/table/commitment.ts';
import { type Manifest, manifestHashOf, readManifest, UnknownPayloadVersion } from '../../dataset/table/payload.ts';
import { isWithinBound, type SizeBound, TOO_LARGE } from '../../dataset/table/size-limit.ts';
import { type Column, MalformedTable } from '../../dataset/table/table.ts';
import { type Requirement, SLOTS_MAX } from '../../proofs/conditions/requirement.ts';
import { hasCollidingText } from '../../proofs/conditions/texts.ts';
import { isMet, tryColumns } from '../../proofs/conditions/trial.ts';
import { type CheckedSeal, type ExpectedOrigin, NOT_SEALED } from '../rules/market/sealed-payload.ts';
import type { TransferOptions } from '../rules/messages/service-ports.ts';
import { checkOrigin } from '../rules/seals/origin.ts';
import type { KeyedFolder } from './keyed-folder.ts';
import { isUndecryptable, type Payload, PayloadIsSealed, readPayload, type TableKey } from './payload-file.ts';
import { TableFile } from './table-file.ts';
import { openCells, pausing, type TableDocument, writeCells, writeOriginal, writeTableDocument } from './table-folder.ts';

/** The properties that the data must have, according to the chain. */
export interface ExpectedTable {
  readonly datasetId: Hex;
  readonly datasetRoot: bigint;
  /**
   * The buyer's conditions (the requirement), and the positions of the columns that they apply to. This field is null if there is no
   * request yet. The check evaluates the proved conditions on these columns.
   */
  readonly asked: { readonly requirement: Requirement; readonly positions: readonly number[] } | null;
  /** Without it, a sealed payload is refused. With `sealedFor`, a payload that is not sealed is refused. */
  readonly origin?: ExpectedOrigin | undefined;
  /** A larger table fails before its root is computed. */
  readonly bound?: SizeBound | undefined;
}

/** The step of the judge's check at which a payload failed. Step 1 decrypts the header, and is implemented outside this source file. */
export type FailedStep = 2 | 3 | 4;

/** The result of checking a payload: either the table, or the failed step with a reason. */
export type PayloadVerdict =
  | { readonly ok: true; readonly document: TableDocument; readonly commitment: Commitment; readonly isSealed: boolean }
  | { readonly ok: false; readonly step: FailedStep; readonly reason: string };

/**
 * Unpacks a payload into a new encrypted folder, and compares the payload with the dataset's record on the chain.
 * If the file cannot be decrypted, the result reports a failure of step 2.
 * Deletes the folder if the payload fails the check, or if an error occurs.
 */
export function openTable(
  ciphertext: string,
  folder: KeyedFolder,
  key: TableKey,
  expected: ExpectedTable,
  hash: FieldHash,
  options: TransferOptions,
): Promise<PayloadVerdict> {
  return checkPayload((read) => readPayload(ciphertext, key, options.signal, read), folder, expected, hash, options);
}

/** Like {@link openTable}, for a payload that `withPayload` decrypts. */
export async function checkPayload(
  withPayload: <Result>(read: (payload: Payload) => Promise<Result>) => Promise<Result>,
  folder: KeyedFolder,
  expected: ExpectedTable,
  hash: FieldHash,
  options: TransferOptions,
): Promise<PayloadVerdict> {
  const { signal } = options;
  await rm(folder.path, { recursive: true, force: true });
  let kept = false;
  try {
    await mkdir(folder.path, { recursive: true, mode: 0o700 });
    const manifest = await withPayload((payload) => unpack(payload, folder, expected, signal));
    const { document, original } = manifest;
    await using table = await openCells(folder, document, signal);
    if (expected.bound !== undefined && !(await isWithinBound(table, document.original?.size ?? 0, expected.bound)))
      return { ok: false, step: 3, reason: TOO_LARGE };
    const commitmentInputs = { seed: fromHex(manifest.seed), original, datasetId: BigInt(expected.datasetId) };
    const commitment = await commitTable(table, commitmentInputs, hash, pausing(options));
    if (commitment.root !== expected.datasetRoot) return { ok: false, step: 4, reason: 'the dataset root differs from the chain' };
    // The positions of further columns are not proved, so `findFalseColumns` checks their texts.
    const { asked } = expected;
    if (asked !== null && (await hasCollidingText(table, asked.requirement, asked.positions.slice(0, SLOTS_MAX))))
      return { ok: false, step: 4, reason: 'a text differs from the requested text but has the same hash' };
    if (asked !== null && !meetsProvedConditions(table.columns, commitment, asked))
      return { ok: false, step: 4, reason: CONDITIONS_NOT_MET };
    await writeTableDocument(folder, document);
    kept = true;
    return { ok: true, document, commitment, isSealed: manifest.isSealed };
  } catch (error) {
    if (isUndecryptable(error)) return { ok: false, step: 2, reason: english(error.sentences.what) };
    if (error instanceof FalseOrigin) return { ok: false, step: 4, reason: NOT_SEALED };
    if (error instanceof UnknownPayloadVersion || error instanceof PayloadIsSealed) return { ok: false, step: 2, reason: error.message };
    if (error instanceof MalformedTable) return { ok: false, step: 3, reason: error.message };
    throw error;
  } finally {
    if (!kept) await rm(folder.path, { recursive: true, force: true });
  }
}

export const CONDITIONS_NOT_MET = 'the data does not meet the proved conditions';

/** The offer's proof shows the same, but whoever knows the secrets of the proving key can forge one. */
export function meetsProvedConditions(
  columns: readonly Column[],
  commitment: Commitment,
  { requirement, positions }: NonNullable<ExpectedTable['asked']>,
): boolean {
  const known = columns.map((column, position) => ({ ...column, facts: commitment.columns[position]?.facts ?? [] }));
  return isMet(tryColumns({ ...requirement, slots: requirement.slots.slice(0, SLOTS_MAX) }, known, positions), true);
}

class FalseOrigin extends Error {}

/**
 * Checks that the owner has signed a sealed payload for the expected root hash, before any cell is unpacked.
 * The caller then checks that the table has that root.
 */
function requireOrigin(text: string | null, manifest: Manifest, expected: ExpectedTable): CheckedSeal | undefined {
  const { origin, datasetId, datasetRoot } = expected;
  if (text === null && !origin?.sealedFor) return undefined;
  if (text === null || origin === undefined) throw new FalseOrigin();
  const checked = checkOrigin(text, origin, { datasetId, datasetRoot, manifestHash: manifestHashOf(manifest) });
  if (checked === null) throw new FalseOrigin();
  return checked.seal;
}

/** Writes each part of a payload to its own file in `folder`. @throws MalformedTable, UnknownPayloadVersion, FalseOrigin */
async function unpack(
  payload: Payload,
  folder: KeyedFolder,
  expected: ExpectedTable,
  signal: AbortSignal | undefined,
): Promise<{ readonly document: TableDocument; readonly seed: Hex; readonly original: Uint8Array | null; readonly isSealed: boolean }> {
  const bytes = new ByteSource(payload.pieces, () => new MalformedTable('the payload is truncated'));
  const manifest = await readManifest(bytes);
  const seal = requireOrigin(payload.origin, manifest, expected);
  await writeCells(folder, (file) => TableFile.receive(file, manifest, bytes, signal));
  const { columns, rows, seed, original: named } = manifest;
  const original = named && { ...named, ...(await writeOriginal(folder, bytes.pieces(named.size), signal)) };
  if (!(await bytes.ended())) throw new MalformedTable('the payload has extra bytes after its last part');
  return {
    document: { columns: [...columns], rows, seed, original, ...(seal && { seal }) },
    seed,
    original: original && fromHex(original.sha256),
    isSealed: payload.origin !== null,
  };
}
