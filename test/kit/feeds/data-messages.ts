/** Builds data messages by hand, so a test can send what a customer's program would not. Periods are hours. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '../../../core/base/assert.ts';
import { concatBytes, type Hex, toBigEndian, toHex } from '../../../core/base/bytes.ts';
import type { ChainAccount } from '../../../core/crypto/key-derivation.ts';
import type { Column } from '../../../core/dataset/table/table.ts';
import { type Channel, channelKeyOf } from '../../../core/features/channels/rules/channel.ts';
import { type DataHeader, payloadKeyOf } from '../../../core/features/channels/rules/data-message.ts';
import { newestListing, storedListings } from '../../../core/features/listings/listing-records.ts';
import { orderIn } from '../../../core/features/listings/rules/order.ts';
import { saltOf } from '../../../core/features/listings/selling/own-listings.ts';
import { validClaim } from '../../../core/features/listings/selling/partners.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { loadPoseidon } from '../../../core/platform/proving/poseidon.ts';
import { signOrigin } from '../../../core/platform/rules/seals/origin.ts';
import { sealPayload } from '../../../core/platform/rules/seals/payload.ts';
import { nodeAead } from '../../../core/platform/system/node-aead.ts';
import { payloadOf } from '../../../core/platform/tables/table-folder.ts';
import { openTables } from '../../../core/program/table-worker/table-datasets.ts';
import { testKeys } from '../crypto/folder-keys.ts';
import { seededRandom } from '../runner/seeded-random.ts';

const random = seededRandom('data messages');

export interface Supplier {
  /** A folder for temporary files. */
  readonly folder: string;
  readonly account: ChainAccount;
  readonly listingSalt: Hex;
  readonly channel: Channel;
}

/** Returns the keys of a customer's only machine. `offerId` names its key trade. */
export async function supplierOf(customer: OpenHome, offerId: string, folder: string): Promise<Supplier> {
  const [stored] = await storedListings(customer);
  const requestId = (await customer.trade.offer(BigInt(offerId)))?.requestId ?? '0x';
  const request = await customer.index.read((tables) => tables.request(requestId));
  const order = orderIn(request?.words ?? '');
  assert(stored !== undefined && request !== undefined && order !== null, 'the key is traded');
  const { share, partnerKey } = validClaim(customer, stored, { ...request, order }) ?? {};
  assert(share !== undefined && partnerKey !== undefined, 'the request is from the maker');
  const { account } = customer.keysOf(stored.pseudonymIndex);
  const ids = { listingId: newestListing(stored).listingId, shareId: share.shareId };
  const key = channelKeyOf(account, { ...ids, partnerKey, requestId });
  const channel = { ...ids, owner: account.address, buyer: request.buyer, offerId, key };
  return { folder, account, listingSalt: saltOf(stored), channel };
}

export interface Faults {
  readonly heat?: Partial<Column>;
  readonly signedPeriod?: number;
  readonly secondsApart?: number;
  /** Changes the payload before it is encrypted. */
  readonly edit?: (payload: Uint8Array) => Uint8Array;
}

/** Returns the header and the sealed payload of a period's first version, with one reading of `heat` each minute. */
export async function sealHour(
  { folder, account, listingSalt, channel }: Supplier,
  period: number,
  heats: readonly number[],
  faults: Faults = {},
) {
  const { signedPeriod = period, secondsApart = 60, edit = (payload) => payload } = faults;
  const tables = openTables(mkdtempSync(join(folder, 'hour-')), loadPoseidon, testKeys);
  const datasetId = toHex(random.bytes(32).fill(0, 0, 1));
  const seed = toHex(random.bytes(32));
  const columns: Column[] = [
    { kind: 'time', title: 'time', unit: 's', decimals: 0, rounded: false },
    { kind: 'number', title: 'heat', unit: 'Cel', decimals: 0, rounded: false, ...faults.heat },
  ];
  const times = BigInt64Array.from(heats, (_, row) => BigInt(3600 * period + secondsApart * row));
  await tables.writeTable(datasetId, { columns, rows: heats.length, cells: [times, BigInt64Array.from(heats, BigInt)] }, {});
  await tables.finishImport(datasetId);
  const signed = { datasetId, ...(await tables.commit({ datasetId, seed }, {})) };

  const plain = edit(await joined((await payloadOf(tables.ownFiles(datasetId), seed)).source()));
  async function* pieces() {
    yield plain;
  }
  const origin = signOrigin(account, { listingSalt, period: signedPeriod }, signed);
  const sealing = { innerKey: payloadKeyOf(channel, datasetId), salt: random.bytes(32), origin, owner: account.address };
  const root = toHex(toBigEndian(signed.datasetRoot, 32));
  const header: DataHeader = { version: 1, period, revision: 0, datasetId, root, ancestors: [], correction: 0, keptFrom: 0 };
  return { header, payload: await joined(sealPayload(nodeAead, sealing, { bytes: plain.length, pieces: pieces() })) };
}

async function joined(pieces: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const copies: Uint8Array[] = [];
  for await (const piece of pieces) copies.push(Uint8Array.from(piece));
  return concatBytes(...copies);
}
