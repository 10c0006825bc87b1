/**
 * Checks that an invitation to a share or a fleet belongs to the same network as this home. An invitation carries a copy of its network's
 * file. It may also carry an *admission*, with which one of the network's authorities approves the invitee's membership in advance.
 */
import { say } from '../../../base/sentence.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { panelOf } from '../../../platform/rules/authorities/panel.ts';
import type { InvitationExtras } from '../../../platform/rules/membership/admission.ts';
import { readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { shareError } from '../rules/lookup.ts';

export function requireAdmissionFits({ network }: LocalHome, { admission }: InvitationExtras): void {
  if (admission === undefined || panelOf(network, null).members.some(({ account }) => account === admission.authority)) return;
  throw shareError(
    'ADMISSION_OTHER_NETWORK',
    say`The invitation to join was not issued by a company that runs the network "${network.name}".`,
    say`Ask an operator of that network for an invitation.`,
  );
}

/** Throws unless `text`, the network file in an invitation, describes this home's network. */
export function requireSameNetwork({ network: own }: LocalHome, text: string): void {
  const { network } = readNetworkFile(text);
  if (network.chain.chainId === own.chain.chainId && network.contracts.entityRegistry === own.contracts.entityRegistry) return;
  throw shareError(
    'INVITATION_OTHER_NETWORK',
    say`This invitation is for another network, "${network.name}".`,
    say`Accept it with a new home or profile, which then joins that network.`,
  );
}
