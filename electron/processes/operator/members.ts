/** Handles the operator's calls about membership applications, the starting coins of new members, and the monthly settlement. */

import type { Hex } from '../../../core/base/bytes.ts';
import { networkIn } from '../../../core/services/network/renewal.ts';
import { changeRate } from '../../../core/services/operator/changes/rate-change.ts';
import type { Member } from '../../../core/services/operator/operator.ts';
import { entityRoles } from '../../../core/sharing/chain-reader.ts';
import type { RequestOf } from '../../ipc-contract.ts';
import type { ApplicationView } from '../../views.ts';
import { type Operating, retried } from './context.ts';

/**
 * Returns the handlers. The main process calls `sendStartingCoins` after the network starts and after the app is unlocked.
 * It also calls `sendStartingCoins` when a member has enrolled.
 */
export function memberHandlers(operating: Operating) {
  const { home, lock, operator, changed, signal } = operating;
  const sendStartingCoins = retried(operating, 'sending the starting coins', async () => {
    if ((await operator.use(({ startingCoins }) => startingCoins.send(signal))) > 0) changed();
  });
  const applications = async () => (await operator.use((working) => working.members())).map(viewOfMember);
  return {
    sendStartingCoins,
    'ownNetwork.applications': applications,
    'ownNetwork.decide': async ({ applicationId, outcome, reason, startingCoins }: RequestOf<'ownNetwork.decide'>) => {
      await operator.use(async (working) => {
        if (outcome === 'approve' && startingCoins !== undefined)
          await working.startingCoins.promise(applicationId as Hex, BigInt(startingCoins));
        await working.decide(applicationId as Hex, outcome, reason).finally(changed);
      });
      return (await applications()).find((application) => application.applicationId === applicationId);
    },
    'ownNetwork.fund': ({ address, amount }: RequestOf<'ownNetwork.fund'>) =>
      operator.use((working) => working.fund(address as Hex, BigInt(amount))).finally(changed),
    'ownNetwork.settlement': () => operator.use(({ settlement }) => settlement.months()),
    'ownNetwork.statement': ({ month, applicationId }: RequestOf<'ownNetwork.statement'>) =>
      operator.use(({ settlement }) => settlement.statement(month, applicationId as Hex | undefined)),
    'ownNetwork.rates': async () => (await networkIn(home)).network.rates ?? null,
    'ownNetwork.changeRate': async ({ change }: RequestOf<'ownNetwork.changeRate'>) => {
      await operator.whileClosed(() => changeRate(home, lock, change)).finally(changed);
      return {};
    },
    'ownNetwork.markPaid': async ({ month, applicationId, outside }: RequestOf<'ownNetwork.markPaid'>) => {
      await operator.use(({ settlement }) => settlement.mark(month, applicationId as Hex, outside));
      changed();
      return {};
    },
  };
}

function viewOfMember({ applicationId, state, roles, name, contact, submittedAtMs, pseudonyms, addresses }: Member): ApplicationView {
  const named = Object.entries(entityRoles).flatMap(([role, bit]) => ((roles & bit) === 0 ? [] : [role]));
  return { applicationId, state, roles: named, name, contact, submittedAtMs, pseudonyms, address: addresses[0] ?? null };
}
