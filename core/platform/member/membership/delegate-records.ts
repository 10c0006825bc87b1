/**
 * Stores a member's list of its delegates. A delegate is a second home (a folder with its own keys and data) that trades for the member on
 * an unattended computer, and that the member tops up with coins. The list holds no secret. After a restore from the recovery phrase, it is
 * rebuilt from the enrolments on the chain.
 */

import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { type Documents, singleDocument } from '../../rules/documents/documents.ts';
import { weiText } from '../home/delegation.ts';
import type { OpenHome } from '../home/open-home.ts';
import type { LocalHome } from '../home/ports.ts';

/** The search for delegates stops after this many consecutive numbers without an enrolment. */
export const DELEGATE_GAP = 20;

const recordSchema = z.strictObject({
  number: z.int().min(0),
  name: z.string().max(80),
  address: hexOfLength(20),
  /** `starting` lasts until the delegate is enrolled and has its coins. */
  state: z.enum(['starting', 'working', 'ending', 'ended']),
  /** The member's pseudonym (blockchain account) that pays for the delegate. */
  pseudonymIndex: z.int().min(0),
  payout: hexOfLength(20),
  workingBalance: weiText,
  /** The sum of all top-ups never passes this amount. Only the user raises it. */
  topUpsMax: weiText,
});
export type DelegateRecord = z.infer<typeof recordSchema>;

const listSchema = z.strictObject({ version: z.literal(1), delegates: z.array(recordSchema) });
const listDocument = singleDocument('delegates', listSchema);

/** Returns the delegates in the order of their numbers. */
export async function delegatesIn(documents: Documents): Promise<readonly DelegateRecord[]> {
  return (await documents.load(listDocument))?.delegates ?? [];
}

/** Returns the member's pseudonyms and those of its delegates. */
export async function ownAddresses({ pseudonyms, documents }: LocalHome): Promise<Hex[]> {
  return [...pseudonyms, ...(await delegatesIn(documents))].map(({ address }) => address);
}

const foundName = (number: number) => `delegate-${number}`;

/**
 * Whether a restore has found the delegate, and the user has not funded it since.
 * The name is needed too, because a member without coins starts its own delegate without top-ups.
 */
export const isFoundByRestore = ({ number, name, topUpsMax }: DelegateRecord) => name === foundName(number) && topUpsMax === '0';

export const predecessorsSchema = z.strictObject({ version: z.literal(1), addresses: z.array(hexOfLength(20)) });
/** A document in a delegate's home. It lists the pseudonym that pays for the delegate, and the earlier delegates of the same member. */
export const predecessorsDocument = singleDocument('predecessors', predecessorsSchema);

export async function predecessorsIn(documents: Documents): Promise<Hex[]> {
  return (await documents.load(predecessorsDocument))?.addresses ?? [];
}

/** Returns the delegate with this number. @throws AppError `DELEGATE_UNKNOWN` */
export async function requireDelegate(documents: Documents, number: number): Promise<DelegateRecord> {
  const record = (await delegatesIn(documents)).find((known) => known.number === number);
  if (record !== undefined) return record;
  throw new AppError('DELEGATE_UNKNOWN', {
    what: say`This home has no delegate with the number ${number}.`,
    consequence: 'Nothing was changed.',
    remedy: 'Choose a number from `vouchsafe delegate list`.',
  });
}

export async function saveDelegate(documents: Documents, record: DelegateRecord): Promise<DelegateRecord> {
  const others = (await delegatesIn(documents)).filter(({ number }) => number !== record.number);
  const delegates = [...others, record].sort((left, right) => left.number - right.number);
  await documents.save(listDocument, { version: 1, delegates });
  return record;
}

/**
 * Searches the chain for the member's delegates, stores those that the home does not know, and returns all enrolled ones.
 * A newly found delegate gets no top-ups until the user asks for them, because its theft may be the reason for the restore.
 */
export async function findDelegates(openHome: OpenHome): Promise<{ record: DelegateRecord; isKnown: boolean }[]> {
  const { documents, chain, pseudonyms } = openHome;
  const [funder] = pseudonyms;
  if (funder === undefined || openHome.delegate !== undefined) return [];
  const known = await delegatesIn(documents);
  const found = [];
  for (let number = 0, end = DELEGATE_GAP; number < end; number++) {
    const stored = known.find((record) => record.number === number);
    const address = stored?.address ?? openHome.delegateKeys(number).account.address;
    const entity = await chain.entity(address);
    if (entity === null) continue;

    end = number + 1 + DELEGATE_GAP;
    const record =
      stored ??
      (await saveDelegate(documents, {
        number,
        name: foundName(number),
        address,
        state: entity.revoked ? 'ending' : 'working',
        pseudonymIndex: funder.index,
        payout: funder.address,
        workingBalance: '0',
        topUpsMax: '0',
      }));
    found.push({ record, isKnown: stored !== undefined });
  }
  return found;
}
