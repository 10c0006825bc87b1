/** Builds the data message that carries one revision of a period to the maker (docs/spec/channels.md). */

import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { signOrigin } from '../../../platform/rules/seals/origin.ts';
import { SEAL_SALT_BYTES, sealedLength } from '../../../platform/rules/seals/payload.ts';
import { nodeAead } from '../../../platform/system/node-aead.ts';
import { requireDataset } from '../../../trade/datasets/datasets.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { EMPTY_ROOT } from '../../feeds/rules/revisions.ts';
import type { Feed } from '../../feeds/selling/feed.ts';
import type { SentRevision, StoredFeed } from '../../feeds/selling/records.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import { deliveryBound, fileBytesMax } from '../../periods/rules/size-bound.ts';
import type { Channel } from '../rules/channel.ts';
import { dataHeader, PREVIOUS_MAX, payloadKeyOf } from '../rules/data-message.ts';
import { sealEnvelope } from '../rules/envelope.ts';
import { listMissing } from '../rules/sender-rules.ts';
import { MESSAGE_BYTES_MAX } from '../rules/slots.ts';
import { loadSenderState } from './acknowledged.ts';
import type { SendingChannel } from './keys.ts';

export interface BuiltMessage {
  readonly bytes: Uint8Array;
  readonly rows: number;
}

const noTable = { root: EMPTY_ROOT, rows: 0, payload: new Uint8Array(0) };

/** @throws AppError `SUPPLY_TOO_LARGE`, or the error of a dataset that cannot be read */
export async function buildMessage(member: MemberContext, feed: Feed, sending: SendingChannel, sent: SentRevision): Promise<BuiltMessage> {
  const { random, keysOf } = member.openHome;
  const { stored, closed } = feed;
  const { channel, listing } = sending;
  const { period, datasetId } = sent;
  const { root, rows, payload } = datasetId === null ? noTable : await sealTable(member, stored, channel, period, datasetId);
  const sendsStatus = await member.machines.sendsStatus(channel.shareId);
  const previous = await listPrevious(member, feed, sending, period);
  const header = { ...sent, root, version: listing.version, keptFrom: closed.numbers[0] ?? period, sendsStatus, previous };
  const author = { aead: nodeAead, random, account: keysOf(stored.pseudonymIndex).account };
  return { rows, bytes: sealEnvelope(author, channel, dataHeader, header, payload) };
}

/** Lists what a header names besides its own period, so the maker can tell a withheld message from an idle hour. */
async function listPrevious({ openHome }: MemberContext, feed: Feed, sending: SendingChannel, own: number) {
  const sendable = (await feed.sendable(sending)).filter(({ period }) => period !== own);
  const state = await loadSenderState(openHome, sending.channel);
  const unconfirmed = listMissing({ ...sending, state, sendable }).slice(1 - PREVIOUS_MAX);
  const before = sendable.filter(({ period }) => period < own).slice(-1);
  const named = [...before.map(({ period }) => ({ period, revision: 0 })), ...unconfirmed];
  return [...new Map(named.map(({ period, revision }) => [period, revision]))];
}

async function sealTable({ openHome, closing }: MemberContext, feed: StoredFeed, channel: Channel, period: number, datasetId: Hex) {
  const tables = await openHome.tables;
  const { seed, sealed, owner } = await requireDataset(openHome, datasetId);
  assert(sealed?.listingSalt === feed.salt && sealed.period === period, "a period's dataset is sealed for that period of its feed");
  const { datasetRoot, manifestHash, payloadBytes: plainBytes } = await tables.commit({ datasetId, seed }, { signal: closing });
  const payloadBytes = sealedLength(plainBytes);
  requireAgreedSize(feed, period, payloadBytes);

  // Later revisions name this root. The record is loaded again, because a sale to a further partner may have advanced it meanwhile.
  const work = await requireDataset(openHome, datasetId);
  if (work.state === 'imported') {
    const committed = { ...work, state: 'committed', datasetRoot: String(datasetRoot), payloadBytes, manifestHash } as const;
    await openHome.documents.save(datasetDocument(datasetId), committed);
  }

  const origin = signOrigin(openHome.keysOf(feed.pseudonymIndex).account, sealed, { datasetId, datasetRoot, manifestHash });
  const sealing = { innerKey: payloadKeyOf(channel, datasetId), salt: openHome.random.bytes(SEAL_SALT_BYTES), origin, owner };
  const payload = await tables.seal({ datasetId, seed }, sealing, { signal: closing });
  return { root: toHex(toBigEndian(datasetRoot, 32)), rows: (await tables.document(datasetId)).rows, payload };
}

/** The maker deletes a larger message unread, so it could not even refuse it. */
function requireAgreedSize(feed: StoredFeed, period: number, bytes: number): void {
  const bytesMax = Math.min(fileBytesMax(deliveryBound(feed.template ?? feed, period)), MESSAGE_BYTES_MAX) - dataHeader.bytesMax;
  if (bytes <= bytesMax) return;
  const start = new Date(periodRange(feed.cadence, period).fromMs);
  throw new AppError('SUPPLY_TOO_LARGE', {
    what: say`The period from ${start} has ${bytes} bytes, but the maker takes at most ${bytesMax}.`,
    consequence: 'This period stays on your computer. The other periods are sent.',
    remedy: 'Check whether the machine writes unusually long texts.',
  });
}
