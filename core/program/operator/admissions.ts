/**
 * Lets an operator invite a new member.
 * The invitation file contains an admission, a one-time secret that counts as the operator's approval in advance (docs/spec/membership.md).
 * The company's authority service stores only the matching public key, so the company keeps no copy of the secret.
 */

import { toHex, utf8 } from '../../base/bytes.ts';
import { invitationDefaults } from '../../base/defaults.ts';
import { networkInvitationText } from '../../features/fleets/rules/joining-file.ts';
import type { AdmissionOrder } from '../../network/operations/admissions.ts';
import type { OperatorRequest } from '../../network/operations/operator.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import type { HeldNetwork } from '../../platform/network-file/renewal.ts';
import { panelOf } from '../../platform/rules/authorities/panel.ts';
import { statedName } from '../../platform/rules/membership/admission.ts';
import { admissionKeyOf } from '../../platform/rules/membership/admission-proof.ts';
import { signerCode } from '../../platform/rules/network/signer-code.ts';
import { writeFileAtomically } from '../../platform/system/atomic-file.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import type { NetworkOperator } from './operator.ts';

export async function admit(own: AuthorityOperatorClient, { signer }: HeldNetwork, order: AdmissionOrder) {
  const { invitee, startingCoins = '0', days = invitationDefaults.days } = order;
  const secret = toHex(systemRandom.bytes(32));
  const key = admissionKeyOf({ secret });
  const { authority, issued } = await own.admit({ key, invitee, startingCoins, days, networkCode: signerCode(signer) });
  return { admission: { secret, authority, expiresAtMs: issued.expiresAtMs }, issued };
}

export async function invite(own: AuthorityOperatorClient, held: HeldNetwork, order: OperatorRequest<'ownNetwork.invite'>) {
  const { invitee, path } = order;
  const { admission, issued } = await admit(own, held, order);
  const company = panelOf(held.network, null).members.find(({ account }) => account === admission.authority);
  const from = order.from ?? statedName.safeParse(company?.name).data;
  try {
    await writeFileAtomically(path, utf8(networkInvitationText({ invitee, from, admission, network: held.text })));
  } catch (error) {
    await own.withdrawAdmission(issued.admissionId);
    throw error;
  }
  return { ...issued, path };
}

/** Returns the member who has used the admission, and the one who holds the pseudonym `bound`. Usually they are the same. */
export async function invitedMembers(operator: NetworkOperator, { admissionId, bound }: OperatorRequest<'ownNetwork.invitedMembers'>) {
  const admission = (await operator.authority.admissions()).find((issued) => issued.admissionId === admissionId);
  return (await operator.members())
    .filter(
      ({ applicationId, addresses }) => applicationId === admission?.usedBy?.applicationId || addresses.some((held) => held === bound),
    )
    .map(({ applicationId, name, contact, state }) => ({ applicationId, name, contact, isRevoked: state === 'revoked' }));
}
