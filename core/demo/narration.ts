/** The sentences with which `vouchsafe demo` tells its sale. Ada owns the data, and Carl buys it. */
import { formatCoins } from '../base/coins.ts';
import { unitForPeople } from '../dataset/units/for-people.ts';
import { boundOf, type Requirement } from '../proofs/conditions/requirement.ts';
import type { StoryListener } from './story-parts.ts';

/** What has happened when a workflow reaches a state. States without a sentence pass in silence. */
type Sentences = Readonly<Record<string, string>>;

export const requestSteps: Sentences = {
  proved: 'He proves with an invented table that some data can meet his conditions.',
  published: 'Every member can now read the request, under his pseudonym.',
};

export const datasetSteps: Sentences = {
  committed: 'She computes the root of that part: one hash that commits her to every reading, and reveals none.',
  encrypted: 'She seals the part with a key of her own, and encrypts it again, on her own computer.',
  uploaded: 'The storage nodes get the encrypted file. They see its size, but cannot read it.',
};

export const offerSteps: Sentences = {
  proved: "She proves that the part meets Carl's conditions. The proof shows no reading.",
  granted: 'She splits a re-encryption key for Carl among the storage nodes. None of them can use its key share alone.',
  offered: "She sends the offer with a deposit, and with the seal's key for Carl. She can now go offline.",
};

export const purchaseSteps: Sentences = {
  fetched: 'He downloads the encrypted file, which he cannot open yet.',
  bought: 'He locks the price in the contract.',
  opened: 'Only now do the storage nodes re-encrypt the key for him. They never see that key.',
  received: 'He decrypts the file, and compares it with the record and the preview.',
};

/** The steps of the trade that begin with a state. */
const stages: Readonly<Record<string, readonly [number, string]>> = {
  encrypted: [3, 'Record'],
  granted: [5, 'Verification'],
  opened: [7, 'Decryption'],
};

/** Returns a function that tells each new state of a workflow. */
export function narrator(listener: StoryListener, sentences: Sentences): (state: string) => void {
  return (state) => {
    const sentence = sentences[state];
    const stage = stages[state];
    if (sentence !== undefined) listener.done(sentence);
    if (stage !== undefined) listener.stage(...stage);
  };
}

/** Describes the demo's request, whose first column has a lower and an upper bound. */
export function requestSentence({ slots }: Requirement, price: bigint): string {
  const [column] = slots;
  const unit = column?.kind === 'number' && column.unit !== '' ? ` ${unitForPeople(column.unit)}` : '';
  const bounds = column?.claims.map(boundOf).join(' and ');
  const latest = slots.flatMap(({ claims }) => claims).find(({ fact }) => fact === 'latest');
  const period = latest === undefined ? '' : `, up to ${boundOf(latest).slice(0, 10)}`;
  return `Carl asks for readings of "${column?.asks}" between ${bounds}${unit}${period}. He pays ${formatCoins(price)} coins for exclusive use.`;
}

export function formatCount(count: number): string {
  return count.toLocaleString('en');
}
