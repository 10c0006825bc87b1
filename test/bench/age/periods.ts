/** Derives past periods from each feed's real one. Each has its own id, root, header and ciphertext, and the template's readings. */
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { concatBytes, type Hex, toBigEndian, toHex, utf8 } from '../../../core/base/bytes.ts';
import { encodeSourceContext, type SourceContext } from '../../../core/crypto/context.ts';
import { ciphertextLength, encodeFileHeader, FileSealer, fileHeaderBytes, fileLabelOf } from '../../../core/crypto/file-stream.ts';
import { encapsulate } from '../../../core/crypto/identity-encryption.ts';
import { encodeHeader } from '../../../core/crypto/scheme-encodings.ts';
import { headerHash } from '../../../core/crypto/scheme-hashes.ts';
import type { Commitment } from '../../../core/dataset/table/commitment.ts';
import { TAG_ROOT } from '../../../core/dataset/table/constants.ts';
import { periodSalt } from '../../../core/features/feeds/rules/period-salt.ts';
import { periodDocument } from '../../../core/features/feeds/selling/records.ts';
import { loadKeccak256 } from '../../../core/platform/ledger/wasm-keccak.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { periodId } from '../../../core/platform/member/home/period-names.ts';
import { loadPoseidon } from '../../../core/platform/proving/poseidon.ts';
import { deletionMark } from '../../../core/platform/rules/market/deletion.ts';
import { type Delivery, deliveryIn } from '../../../core/platform/rules/market/delivery-claim.ts';
import { nodeAead } from '../../../core/platform/system/node-aead.ts';
import { payloadOf } from '../../../core/platform/tables/table-folder.ts';
import { tradeOfferId } from '../../../core/proofs/conditions/identifiers.ts';
import { datasetIdOf } from '../../../core/proofs/identifiers.ts';
import { datasetDocument, type ReadyDataset } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { contextOfDataset, datasetIdentity } from '../../../core/trade/rules/datasets/dataset-workflow.ts';
import { Rewrite } from './rewrite.ts';

export interface RealOffer {
  readonly offerId: bigint;
  readonly requestId: Hex;
  readonly datasetId: Hex;
  readonly answer: bigint;
  readonly words: string;
}

export interface Template {
  readonly dataset: ReadyDataset;
  readonly offers: readonly RealOffer[];
  readonly delivery: Delivery;
  readonly commitment: Commitment;
  readonly payload: Uint8Array;
}

export interface Period {
  readonly template: Template;
  /** Turns what the template has left anywhere into what this period leaves. */
  readonly rewrite: Rewrite;
  readonly ciphertext: Uint8Array;
  /** Null while the owner keeps the period. */
  readonly deletionMark: Hex | null;
}

const poseidon = await loadPoseidon();
const keccak256 = await loadKeccak256();

export async function templatesOf(owner: OpenHome, all: readonly RealOffer[]): Promise<Template[]> {
  const tables = await owner.tables;
  const templates: Template[] = [];
  for (const [datasetId, offers] of Map.groupBy(all, (offer) => offer.datasetId)) {
    const dataset = await owner.documents.load(datasetDocument(datasetId));
    const delivery = deliveryIn(offers[0]?.words ?? '');
    assert(dataset?.state === 'ready' && delivery !== null, 'each real sale must be a delivery');
    const payload = await buffer((await payloadOf(tables.ownFiles(datasetId), dataset.seed)).source());
    templates.push({ dataset, offers, delivery, payload, commitment: await tables.commitment(dataset, {}) });
  }
  return templates;
}

/** Returns the period that lies `count` periods before the template's. */
export function periodBefore(owner: OpenHome, template: Template, count: number, isDeleted: boolean): Period {
  const { engine, parameters, network, random } = owner;
  const { dataset, delivery, commitment } = template;
  const period = delivery.period - count;
  const salt = periodSalt(delivery.listing, period, random);
  const datasetId = datasetIdOf(dataset.owner, salt);
  const root = poseidon.hash([TAG_ROOT, commitment.columnsRoot, commitment.original, BigInt(datasetId)]);
  const ownerIdentity = datasetIdentity(network, { ...dataset, datasetId });
  const context = { ...contextOfDataset(dataset), datasetId, ownerIdentity, datasetRoot: toHex(toBigEndian(root, 32)) };
  // A header is slow to make, and nobody keeps that of a deleted period.
  const { header, key } = isDeleted ? { header: null, key: randomBytes(32) } : encapsulate(engine, parameters, context, random);
  const ciphertext = encrypt(template.payload, key, context);

  const rewrite = new Rewrite();
  rewrite.addBytes(dataset.context, encodeSourceContext(context));
  if (header !== null) rewrite.addBytes(dataset.header, encodeHeader(engine, header));
  rewrite.addBytes(dataset.headerHash, header === null ? randomBytes(32) : headerHash(engine, context, header));
  rewrite.addBytes(dataset.ciphertextHash, createHash('sha256').update(ciphertext).digest());
  rewrite.addNumber(BigInt(dataset.salt), BigInt(salt));
  rewrite.addNumber(BigInt(dataset.datasetId), BigInt(datasetId));
  rewrite.addNumber(commitment.root, root);
  rewrite.addText(
    periodDocument(periodId(delivery.listing, delivery.period, dataset.datasetId)).name,
    periodDocument(periodId(delivery.listing, period, datasetId)).name,
  );
  rewrite.addText(`"period":${delivery.period}`, `"period":${period}`);
  const earlierMs = count * (delivery.to - delivery.from);
  for (const end of ['from', 'to'] as const) rewrite.addText(`"${end}":${delivery[end]}`, `"${end}":${delivery[end] - earlierMs}`);
  for (const { offerId, requestId, answer, words } of template.offers) {
    const described = (text: string) => keccak256(concatBytes(toBigEndian(answer, 32), utf8(text)));
    rewrite.addBytes(toHex(described(words)), described(rewrite.text(words)));
    rewrite.addNumber(offerId, tradeOfferId(requestId, datasetId));
  }
  const mark = isDeleted ? deletionMark(owner.keysOf(0), network.chain.chainId, datasetId) : null;
  return { template, rewrite, ciphertext, deletionMark: mark };
}

/** The payload must fit into one chunk. */
function encrypt(payload: Uint8Array, key: Uint8Array, context: SourceContext): Uint8Array {
  const label = fileLabelOf(context);
  const file = new Uint8Array(ciphertextLength(payload.length, label.chunkBytes));
  file.set(encodeFileHeader(label));
  new FileSealer(nodeAead, key, label.context, label).seal(file.subarray(fileHeaderBytes), payload, true);
  return file;
}
