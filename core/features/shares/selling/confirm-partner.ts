/**
 * Identifies the member whom an owner wants to confirm as the partner of a share (rule S2). Anybody who gets hold of the share's invitation
 * can accept it, but only the confirmed partner receives data. The owner names that partner either by a code that the partner reads out on
 * the phone, or by a company name that the network's authorities have confirmed.
 */

import type { Hex } from '../../../base/bytes.ts';
import { companyName } from '../../../base/company-name.ts';
import { say } from '../../../base/sentence.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import { confirmedNames } from '../../../platform/member/membership/names/directory.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { isSameCode } from '../../../platform/rules/network/signer-code.ts';
import { partnerCode } from '../../listings/rules/share-rules.ts';
import type { BookState } from '../../listings/selling/book.ts';
import { keyOfShare, type OwnShare } from '../../listings/selling/partners.ts';
import { shareError } from '../rules/lookup.ts';
import { listAskers } from './views.ts';

/**
 * Returns the partner's address. With `again`, that is the partner who was confirmed before.
 * @throws AppError `SHARE_INVALID`, `SHARE_PARTNER_UNKNOWN`
 */
export async function identifyPartner(
  openHome: TradingHome,
  own: OwnShare,
  book: BookState | undefined,
  { code, name, again }: RequestOf<'share.confirm'>,
): Promise<Hex> {
  const { stored, share } = own;
  if ([code, name, again].filter(Boolean).length !== 1 || (again && share.confirmed === null))
    throw shareError(
      'SHARE_INVALID',
      say`To confirm a partner, give either the code on the partner's screen or the partner's confirmed name.`,
    );
  if (again && share.confirmed !== null) return share.confirmed.partner;

  const addresses = listAskers(openHome, own, book).flatMap(({ address, canBeConfirmed }) => (canBeConfirmed ? address : []));
  if (addresses.length === 0) {
    const what = say`Nobody has accepted this invitation yet.`;
    throw shareError(
      'SHARE_PARTNER_UNKNOWN',
      what,
      say`Wait until your partner has accepted the invitation. Your partner's screen then shows the code that you need.`,
    );
  }

  if (name) return namedPartner(openHome, addresses, companyName(name));
  const key = keyOfShare(openHome, stored, share.shareId);
  const partner = addresses.find((address) => isSameCode(code ?? '', partnerCode(key, address)));
  if (partner !== undefined) return partner;
  throw shareError('SHARE_PARTNER_UNKNOWN', say`Nobody who has accepted this invitation has this code.`, askForCode);
}

const askForCode = say`Call your partner, and ask for the code of this share. It has 24 characters.`;

async function namedPartner(openHome: TradingHome, addresses: Hex[], name: string): Promise<Hex> {
  const [found, other] = (await confirmedNames(openHome, { addresses, refresh: true })).filter((each) => each.name === name);
  if (found !== undefined && other === undefined) return found.address as Hex;
  const what =
    found === undefined
      ? say`Nobody who has accepted this invitation has exactly the confirmed name "${name}".`
      : say`Several members with the confirmed name "${name}" have accepted this invitation.`;
  throw shareError('SHARE_PARTNER_UNKNOWN', what, askForCode);
}
