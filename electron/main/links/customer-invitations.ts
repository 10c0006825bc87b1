/**
 * Writes one invitation file for each customer that a machine maker invites to its fleet, into a folder that the user chooses.
 * An invitation can carry an admission, a secret with which the customer joins the network without waiting for approval.
 * Invariant: that secret goes only from the operator's process to the profile's background process (the delegate), which writes the file.
 */
import { join } from 'node:path';
import { type Sentence, verbatim } from '../../../core/base/sentence.ts';
import type { CallContext } from '../../../core/platform/hosting/link.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import type { RequestOf, ResponseOf } from '../../ipc-contract.ts';
import { inLanguage } from '../../language.ts';
import type { UserFolders } from '../folders.ts';
import type { Installation } from '../installation/installation.ts';
import { readNetworkText } from '../networks/network-files.ts';
import type { Networks } from '../networks/networks.ts';
import { delegateHome } from '../profiles/delegate-key.ts';
import type { Delegates } from '../profiles/delegates.ts';
import type { Services } from '../services/supervisor.ts';
import type { Dialogs } from '../windows/dialogs.ts';

interface Ports {
  readonly appFolders: Pick<UserFolders, 'profile'>;
  readonly installation: Pick<Installation, 'profile'>;
  readonly services: Pick<Services, 'call'>;
  readonly networks: Pick<Networks, 'operatorOf'>;
  readonly delegates: Pick<Delegates, 'of'>;
  readonly dialogs: Pick<Dialogs, 'askForFolder' | 'noteSaved'>;
}

/** Asks for a folder, and writes the invitations there. Returns null if the user cancels. */
export async function inviteAll(
  { appFolders, installation, services, networks, delegates, dialogs }: Ports,
  profile: string,
  { customers, from, admits, letter: wanted, ...request }: RequestOf<'customer.inviteAll'>,
  { signal, onProgress }: CallContext,
): Promise<ResponseOf<'customer.inviteAll'>> {
  const folder = await dialogs.askForFolder();
  if (folder === null) return null;
  const { inviteCustomers, nodeAdmissions } = await import('../../../core/program/member/customer-files.ts');
  const delegate = await delegates.of(profile);
  const call: Call = (name, value) => services.call(delegate, name, value);
  const { networkId } = installation.profile(profile);
  const operator = networkId === null ? null : await networks.operatorOf(networkId);
  const node = operator === null ? null : await nodeAdmissions((name, value) => services.call(operator, name, value));
  const networkText = await readNetworkText(join(delegateHome(appFolders.profile(profile)), 'network.json'));
  const letter = wanted && { downloadUrl: wanted.downloadUrl, translate: (text: Sentence) => inLanguage(text, wanted.language) };

  const invitations = [];
  const invitees = customers.map((invitee) => ({ invitee }));
  for await (const { written } of inviteCustomers({ call, node, admits, request, networkText, folder, from, letter }, invitees)) {
    const { customer, code, path, isNew } = written;
    invitations.push({ customer, code, path, isNew });
    if (path !== null) dialogs.noteSaved(path);
    signal.throwIfAborted();
    onProgress({ step: 'invite-customers', fraction: invitations.length / customers.length, detail: verbatim(customer) });
  }
  return { folder, invitations };
}
