/** Asks the inviting authority whether an invitation has admitted a member already. It needs no home, and sends no name. */
import { PanelClient } from '../../adapters/http/clients/panel.ts';
import { panelOf } from '../../sharing/authorities/panel.ts';
import type { Admission } from '../../sharing/membership/admission.ts';
import { admissionKeyOf } from '../../sharing/membership/admission-proof.ts';
import type { Network } from '../../sharing/network/network-file.ts';
import { withAddressRules } from './connection-test.ts';

export async function isAdmissionUsed(network: Network, admission: Admission): Promise<boolean> {
  const panel = panelOf(network, null);
  const inviter = panel.members.find(({ account }) => account === admission.authority);
  if (inviter === undefined) return false;
  return withAddressRules(network, () => new PanelClient(network, panel).clientOf(inviter).isAdmissionUsed(admissionKeyOf(admission)));
}
