/**
 * Stores a member's own requests for confirmed names, and recovers published names from the storage nodes. A name is confirmed once a
 * majority of the network's authorities has signed it. Its holder is either one of the member's pseudonyms (blockchain accounts) or a
 * delegate, a separate installation that trades for the member on an unattended computer. Each holder has at most one record.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Hex } from '../../../../base/bytes.ts';
import { hexOfLength } from '../../../../base/hex-shapes.ts';
import { proxiesMax } from '../../../../base/limits.ts';
import { signerOf } from '../../../rules/authorities/calls.ts';
import { panelOf } from '../../../rules/authorities/panel.ts';
import { singleDocument } from '../../../rules/documents/documents.ts';
import { currentSignatures, type NameEntry, nameDigest, validEntry } from '../../../rules/membership/confirmed-name.ts';
import { nameStates } from '../../../rules/membership/enrolment.ts';
import type { OpenHome } from '../../home/open-home.ts';
import type { LocalHome } from '../../home/ports.ts';
import { delegatesIn } from '../delegate-records.ts';
import { publishedEntries } from './read-names.ts';

const recordSchema = z.strictObject({
  /** `number` is the index of a pseudonym, or the number of a delegate. */
  holder: z.strictObject({ kind: z.enum(['pseudonym', 'delegate']), number: z.int().min(0), address: hexOfLength(20) }),
  name: z.string(),
  state: z.enum(nameStates),
  reason: z.string(),
  /** Both `decisions` and `signatures` are keyed by the account of the authority. */
  decisions: z.record(z.string(), z.enum(nameStates)),
  signatures: z.record(z.string(), hexOfLength(65)),
  /** The market and the signers with which the name was last published. If they change, the name is published again. */
  published: z.string(),
});
export type NameRecord = z.infer<typeof recordSchema>;
export type Holder = NameRecord['holder'];

const documentSchema = z.strictObject({ version: z.literal(1), names: z.array(recordSchema) });
const document = singleDocument('own-names', documentSchema);

export function newRecord(holder: Holder, name: string): NameRecord {
  return { holder, name, state: 'pending', reason: '', decisions: {}, signatures: {}, published: '' };
}

/** Whether the name can no longer change, because it is signed or published. */
export const isFixed = ({ signatures, published }: NameRecord) => published !== '' || Object.keys(signatures).length > 0;

/** Returns the accounts of the current authorities that have signed. */
export function signersOf({ network }: LocalHome, { signatures }: NameRecord): Hex[] {
  return panelOf(network, null).members.flatMap(({ account }) => (account in signatures ? account : []));
}

export function hasMajority(home: LocalHome, record: NameRecord): boolean {
  return signersOf(home, record).length >= panelOf(home.network, null).threshold;
}

export async function holdersIn({ pseudonyms, documents }: LocalHome): Promise<Holder[]> {
  const delegates = (await delegatesIn(documents)).filter(({ state }) => state === 'working');
  return [
    ...pseudonyms.map(({ index, address }): Holder => ({ kind: 'pseudonym', number: index, address })),
    ...delegates.map(({ number, address }): Holder => ({ kind: 'delegate', number, address })),
  ];
}

export async function nameRecords({ documents }: LocalHome): Promise<readonly NameRecord[]> {
  return (await documents.load(document))?.names ?? [];
}

export async function recordOf(home: LocalHome, { address }: Holder): Promise<NameRecord | undefined> {
  return (await nameRecords(home)).find(({ holder }) => holder.address === address);
}

export async function saveRecord(home: LocalHome, record: NameRecord): Promise<NameRecord> {
  const all = await nameRecords(home);
  const position = all.findIndex(({ holder }) => holder.address === record.holder.address);
  const names = position < 0 ? [...all, record] : all.with(position, record);
  if (!isDeepStrictEqual(names, all)) await home.documents.save(document, { version: 1, names });
  return record;
}

/**
 * Rebuilds the records of names that were published with this member's keys, for example on another computer.
 * Each entry carries the pseudonym's signed consent, so a storage node cannot invent a name.
 */
export async function restoreNames(openHome: OpenHome): Promise<void> {
  const holders = await holdersIn(openHome);
  if (openHome.network.authorities === undefined || holders.length === 0) return;
  const addresses = holders.map(({ address }) => address);
  const entries = await publishedEntries(openHome, addresses);
  for (const holder of holders)
    for (const entry of entries.filter(({ pseudonym }) => pseudonym === holder.address).slice(0, proxiesMax))
      await adopt(openHome, holder, entry);
}

/**
 * Merges a published entry into the holder's record, with the signatures of the current authorities.
 * An entry is ignored if the record is already fixed to another name.
 */
async function adopt(home: LocalHome, holder: Holder, entry: NameEntry): Promise<void> {
  const known = await recordOf(home, holder);
  const found: NameRecord = { ...newRecord(holder, entry.name), state: 'confirmed', published: 'elsewhere' };
  const record = known !== undefined && isFixed(known) ? known : found;
  if (record.name !== entry.name) return;
  // Someone who has stolen a delegate's key could sign its consent, so a delegate's entry also needs a majority of the authorities.
  if (record === found && holder.kind === 'delegate' && validEntry(home.network, entry) === null) return;

  const signatures = { ...record.signatures };
  const added = entry.signatures.filter((signature) => !Object.values(signatures).includes(signature));
  for (const signature of currentSignatures(home.network, { ...entry, signatures: added }))
    signatures[signerOf(nameDigest(home.network, entry), signature) as Hex] = signature;
  await saveRecord(home, { ...record, signatures });
}
