/** Looks at the shares as the operator could: at the storage nodes' files and at the chain. What it finds of priced ones tests the search. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { decodeSourceContext } from '../../../core/crypto/context.ts';
import { fileLabelOf } from '../../../core/crypto/file-stream.ts';
import { decapsulate } from '../../../core/crypto/identity-encryption.ts';
import { decodeHeader, decodeIdentityKey } from '../../../core/crypto/scheme-encodings.ts';
import { columnsHash } from '../../../core/features/listings/rules/delivery.ts';
import { partnerKeyOf } from '../../../core/features/listings/rules/share-rules.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { PayloadIsSealed, readPayload } from '../../../core/platform/tables/payload-file.ts';
import { datasetDocument, type ReadyDataset } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { openInnerKey } from '../../../core/trade/rules/seals/inner-key.ts';
import { SERIES, UNIT } from './people.ts';
import type { Snapshot, Trade } from './snapshot.ts';
import type { World } from './world.ts';

/** The hashes of the files and grants that have been checked. */
const checked = new Set<string>();

export async function* unsealedFiles({ owners, folder }: World) {
  for (const owner of owners.filter(({ isRunning }) => isRunning)) {
    const { openHome } = await owner.member();
    for (const dataset of await openHome.records(datasetDocument)) {
      if (dataset.state !== 'ready') continue;
      if (checked.has(dataset.ciphertextHash)) continue;
      const [file] = globSync(`company-*/proxy-*/ciphertexts/${dataset.ciphertextHash.slice(2)}`, { cwd: folder });
      if (file === undefined) continue;
      checked.add(dataset.ciphertextHash);
      if (await canBeRead(join(folder, file), dataset, openHome)) yield `the operator reads "${dataset.name}" of ${owner.name}`;
    }
  }
}

/** Uses the key of the dataset's identity, which the authorities can make. */
async function canBeRead(file: string, dataset: ReadyDataset, { engine, parameters }: OpenHome): Promise<boolean> {
  const context = decodeSourceContext(fromHex(dataset.context));
  const identityKey = decodeIdentityKey(engine, fromHex(dataset.identityKey));
  const key = decapsulate(engine, parameters, identityKey, decodeHeader(engine, fromHex(dataset.header)), context) as Uint8Array;
  try {
    return await readPayload(file, { key, label: fileLabelOf(context) }, undefined, async () => true);
  } catch (error) {
    if (error instanceof PayloadIsSealed) return false;
    throw error;
  }
}

function* offersOfShares({ owners, trades }: World & Snapshot) {
  const shares = owners.flatMap((owner) => owner.shares);
  for (const trade of trades) {
    const share = shares.find(({ shareId }) => shareId === trade.shareId);
    if (share !== undefined) yield { trade, share };
  }
}

/** The dataset of each inner key that a partner has got. */
const datasetsByKey = new Map<Hex, Hex>();

/** Tries each box with every member's key for that listing, and with the key of its enrolment. */
export async function* wrongBoxes(observed: World & Snapshot) {
  for (const { trade, share } of offersOfShares(observed)) {
    if (!share.isFree || checked.has(trade.grantHash)) continue;
    checked.add(trade.grantHash);
    const { offerId, words, datasetId } = trade;
    for (const { name, address, keys } of [...observed.members, ...observed.gateways]) {
      if ((await openInnerKey(keys.messageKey, offerId, words)) !== null) yield `a box opens with the enrolment's key of ${name}`;
      const innerKey = await openInnerKey(partnerKeyOf(keys.account, share.listingId), offerId, words);
      if (innerKey === null) {
        if (address === share.partner) yield `an offer has no box for ${name}`;
        continue;
      }
      if (address !== share.partner) yield `a box opens for ${name}, who is not the partner`;
      if ((datasetsByKey.get(toHex(innerKey)) ?? datasetId) !== datasetId) yield `${name} has got one inner key for two datasets`;
      datasetsByKey.set(toHex(innerKey), datasetId);
    }
  }
}

const columnHashes = SERIES.map((_, last) => columnsHash(SERIES.slice(0, last + 1).map((title) => ({ title, unit: UNIT }))));
/** The shares prove only their time column. */
const unproved: Readonly<Record<string, readonly string[]>> = {
  'a title': SERIES.map((title) => `"${title}"`),
  'a unit': [UNIT],
  'the hash of the columns': columnHashes,
  'the extent': ['"extent"', '"rows"'],
  'the rounding': ['"rounding"'],
};

function shownBy({ words, requestWords }: Trade): string[] {
  const published = words + requestWords;
  return Object.entries(unproved).flatMap(([what, texts]) => (texts.some((text) => published.includes(text)) ? what : []));
}

export function* publishedColumns(observed: World & Snapshot) {
  for (const { trade, share } of offersOfShares(observed)) {
    const shown = shownBy(trade);
    if (share.isFree) for (const what of shown) yield `the chain shows ${what} of a free share`;
    else if (!shown.includes('the extent')) yield 'the search overlooks the extent of a share with a price';
  }
}
