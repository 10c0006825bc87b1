/**
 * Sets up a home for a gateway, an unattended computer that trades for a member.
 * That home is a *delegate*: it has one pseudonym and some coins, but not the member's recovery phrase.
 * It is created in a local folder, which the user then moves to the gateway. The app and the command line share these steps.
 */

import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { createDelegateHome, type DelegateGrant, grantOf } from '../../features/delegates/grant.ts';
import type { DelegateView } from '../../features/delegates/operations/delegates.ts';
import { invitationIdOf, readFleetInvitation } from '../../features/fleets/rules/invitation.ts';
import { newSupplyRecord, supplyDocument } from '../../features/fleets/supplies/record.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { HomeStore } from '../../platform/home/home-store.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';

/**
 * Access to the member's program. No operation returns a delegate's secret keys, so they are read from the member's documents.
 */
interface MemberAccess {
  readonly call: Call;
  readonly home: string;
  withDocuments(work: (documents: Documents) => Promise<DelegateGrant>): Promise<DelegateGrant>;
}

interface HomeConfig {
  readonly home: string;
  readonly lock: DocumentLock;
}

/** Reserves a delegate, creates its home, and then enrols and funds it. In this order, a wrong folder costs nothing. Safe to repeat. */
export async function createGateway(
  member: MemberAccess,
  wanted: RequestOf<'delegate.add'>,
  homeConfig: HomeConfig,
): Promise<DelegateView> {
  const reserved = await member.call('delegate.add', wanted);
  const { number, name, state, workingBalance, payout } = reserved;
  // Refuse a second home for a running delegate, because two homes with the same keys would use the same transaction nonces.
  const isElsewhere = state !== 'starting' && !(await HomeStore.exists(homeConfig.home));
  if (isElsewhere || workingBalance !== wanted.workingBalance || payout !== (wanted.payout ?? payout))
    throw new AppError('ARGUMENT_INVALID', {
      what: say`The delegate ${name} exists with another folder or other settings.`,
      consequence: 'Nothing was done.',
      remedy: 'Choose another name, or end that delegate first.',
    });
  await createDelegateHome(homeConfig, await member.withDocuments((documents) => grantOf({ home: member.home, documents }, number)));
  return state === 'starting' ? member.call('delegate.change', { number, workingBalance }) : reserved;
}

/** Stores a fleet's signed invitation in a gateway's home, where its secret is encrypted while the folder travels. Safe to repeat. */
export async function storeGatewayInvitation({ home, lock }: HomeConfig, invitation: string, nowMs: number): Promise<void> {
  await using store = await HomeStore.open(home, lock);
  const documents = homeDocuments(store);
  const document = supplyDocument(invitationIdOf(readFleetInvitation(invitation).fleet));
  if ((await documents.load(document)) === undefined) await documents.save(document, newSupplyRecord(invitation, nowMs));
}
