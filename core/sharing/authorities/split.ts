/** The rules for a network whose PKG is split among authorities (docs/authorities.md, "Splitting a PKG"). */
import { ed25519 } from '@noble/curves/ed25519.js';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../base/bytes.ts';
import type { Network, SignedNetwork } from '../network-file.ts';

function splitStatement({ chain, contracts }: Network, authorities: Hex): Uint8Array {
  return utf8(`vouchsafe:split:1:${chain.chainId}:${contracts.entityRegistry}:${authorities}`);
}

/** Returns the field `earlier` for the file that replaces `known`. With this signature the operator appoints the contract `authorities`. */
export function earlierOf(known: Network, authorities: Hex, networkKey: Uint8Array): NonNullable<Network['earlier']> {
  const { entityRegistry, dataRecords } = known.contracts;
  const signature = toHex(ed25519.sign(splitStatement(known, authorities), networkKey));
  return { entityRegistry, dataRecords, enrolmentAddress: known.pkg.enrolmentAddress, markets: known.markets.length, signature };
}

/**
 * Whether the operator of `known` appointed the authorities of `next`. The signer of the next file proves nothing, because another
 * company may have signed it since the split.
 */
export function isSplitOf({ network, signer }: SignedNetwork, { earlier, authorities }: Network): boolean {
  if (network.authorities !== undefined || earlier === undefined || authorities === undefined) return false;
  return (
    earlier.entityRegistry === network.contracts.entityRegistry &&
    earlier.dataRecords === network.contracts.dataRecords &&
    earlier.enrolmentAddress === network.pkg.enrolmentAddress &&
    ed25519.verify(fromHex(earlier.signature), splitStatement(network, authorities.contract), fromHex(signer), { zip215: false })
  );
}

/** Whether the market was deployed before the split. The old PKG judges its sales alone. */
export function isEarlierMarket({ markets, earlier }: Network, market: Hex): boolean {
  return markets.slice(0, earlier?.markets ?? 0).some(({ address }) => address === market);
}

/**
 * Refuses a new offer on an earlier market. The old PKG could buy the offer, read the data, and refund itself.
 * @throws AppError `OFFER_MARKET_CLOSED`
 */
export function requireCurrentJudges(network: Network, market: Hex): void {
  if (!isEarlierMarket(network, market)) return;
  throw new AppError('OFFER_MARKET_CLOSED', {
    what: 'This request is on a market that closed when the PKG was split.',
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'Ask the buyer to publish the request again.',
  });
}
