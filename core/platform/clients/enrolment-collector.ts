/**
 * Gets a member's pseudonyms (its accounts on the chain) enrolled. An enrolment is a signed statement that a pseudonym belongs to a known
 * member. It needs the signatures of t authorities, the key services of the network's companies, where t is a majority. This file collects
 * the signatures, and joins them into the format that the contract `EntityRegistry` accepts.
 */
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import type { RequestSigner } from '../http/request-signature.ts';
import { largestGroup, noMajority, type PanelMember } from '../rules/authorities/panel.ts';
import type { SignedEnrolment } from '../rules/membership/enrolment.ts';
import type { PanelClient } from './panel.ts';
import type { PkgClient } from './pkg.ts';

/**
 * How long we keep waiting for slow authorities after a majority has signed.
 * We wait because an authority learns a member's pseudonyms when it signs their enrolments.
 * Without these pseudonyms, that authority's operator cannot send the member's first coins, settle balances or revoke the member.
 */
const GRACE_MS = 5000;

type Wanted = { readonly keys: PseudonymKeys; readonly roles: number };
type Signed = SignedEnrolment & Pick<PanelMember, 'account'>;

/**
 * Returns the enrolments in the order of `pseudonyms`. Each `signature` consists of t signatures, sorted by the signer's account.
 * @param applicationAt Returns the id of the membership application that the person has sent to the given authority.
 */
export async function collectEnrolments(
  authorities: PanelClient,
  applicant: RequestSigner,
  applicationAt: (client: PkgClient, signal: AbortSignal) => Promise<Hex>,
  pseudonyms: readonly Wanted[],
): Promise<SignedEnrolment[]> {
  const { panel } = authorities;
  const ask = async (wanted: readonly Wanted[], expiry?: number): Promise<Signed[]> => {
    const responses = await authorities.ask<Signed[]>(
      async (client, { account }, signal) => {
        const signed = await client.enrol(applicant, await applicationAt(client, signal), wanted, { expiry, signal });
        return signed.map((entry) => ({ ...entry, account }));
      },
      (values) => wanted.every((one) => joined(signaturesFor(one, values.flat()), panel.threshold) !== undefined),
      GRACE_MS,
    );
    if (responses.values.size < panel.threshold) throw noMajority(panel, responses);
    return [...responses.values.values()].flat();
  };
  const all = await ask(pseudonyms);
  const enrolments: SignedEnrolment[] = [];
  for (const wanted of pseudonyms) {
    const signed = signaturesFor(wanted, all);
    let enrolment = joined(signed, panel.threshold);
    // Authorities that sign in different quarters of the year choose different expiry dates.
    // If no date has a majority of signatures, ask all authorities to sign one specific date. Try each chosen date, the latest first.
    for (const expiry of new Set(signed.map((entry) => entry.enrolment.expiry).sort((left, right) => right - left)))
      enrolment ??= joined(await ask([wanted], expiry), panel.threshold);
    if (enrolment === undefined)
      throw new AppError('PKG_ENROLMENT_INVALID', {
        what: "The operator's companies signed different expiry dates for the registration of one account.",
        consequence: 'No pseudonym was enrolled.',
        remedy: 'Repeat the step later. If it fails again, tell an operator of the network.',
      });
    enrolments.push(enrolment);
  }
  return enrolments;
}

function signaturesFor({ keys }: Wanted, signed: readonly Signed[]): Signed[] {
  return signed.filter(({ enrolment }) => enrolment.pseudonym === keys.account.address);
}

/**
 * Joins t signatures whose enrolments have the same expiry date. Returns undefined if no date has t signatures.
 * `PkgClient` has already checked the signatures and all other fields.
 */
function joined(signed: readonly Signed[], threshold: number): SignedEnrolment | undefined {
  const agreeing = largestGroup(signed, ({ enrolment }) => enrolment.expiry).slice(0, threshold);
  const enrolment = agreeing[threshold - 1]?.enrolment;
  const sorted = agreeing.sort((left, right) => (left.account < right.account ? -1 : 1));
  return enrolment && { enrolment, signature: `0x${sorted.map(({ signature }) => signature.slice(2)).join('')}` };
}
