/**
 * A channel carries a machine's readings from a customer to its maker, without a sale for each hour (docs/spec/channels.md).
 * One real sale, the key trade, gives the maker the channel's key. This file derives that key, and the names that both sides must share.
 */
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { numberHex } from '../../subscriptions/rules/sent-periods.ts';

export const SLOT_NAME_BYTES = 16;

/** One key of one machine's channel, as both sides know it after the key trade. */
export interface Channel {
  readonly listingId: Hex;
  readonly shareId: Hex;
  /** The customer's account, which signs the data messages. */
  readonly owner: Hex;
  /** The maker's account, which signs the acknowledgements. */
  readonly buyer: Hex;
  /** The paid offer of the key trade. Each message names it, so the recipient knows which key to use. */
  readonly offerId: string;
  readonly key: Uint8Array;
}

interface KeyRequest extends Pick<Channel, 'listingId' | 'shareId'> {
  readonly partnerKey: Hex;
  readonly requestId: Hex;
}

/**
 * Derives the key that the owner trades for one request. A restored home derives the same key.
 * It depends on the partner's signed key, so a forged chain cannot make the owner send under a key that another partner holds.
 */
export function channelKeyOf({ privateKey }: ChainAccount, { listingId, shareId, partnerKey, requestId }: KeyRequest): Uint8Array {
  return derived(privateKey, 'channel-key', listingId, shareId, partnerKey, requestId);
}

/** Derives a slot's name from a secret that the storage nodes lack, so the name tells them nothing. */
export function slotName(secret: Hex, purpose: string, ...numbers: readonly number[]): Hex {
  return toHex(derived(fromHex(secret), `slot-${purpose}`, ...numbers.map(numberHex)).subarray(0, SLOT_NAME_BYTES));
}

export const dataSlotName = (shareKey: Hex, period: number, revision: number) => slotName(shareKey, 'data', period, revision);
export const acknowledgementSlotName = (shareKey: Hex) => slotName(shareKey, 'acknowledgement');
