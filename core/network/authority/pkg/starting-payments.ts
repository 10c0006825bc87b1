/**
 * The operator can grant a new member starting coins, an initial balance from the network's treasury.
 * This background task proposes the payment to the companies' authorities as soon as the member has a pseudonym (an account on the chain),
 * so the operator need not be present.
 * Invariant: the authority automatically approves at most one payment for each member.
 */
import type { Hex } from '../../../base/bytes.ts';
import { startingCoinsSchema } from '../../../platform/rules/authorities/approvals.ts';
import type { AuthorityContext } from '../context.ts';
import type { Proposals } from '../proposals.ts';
import { type StartingSignatures, startingCoinsCall } from '../starting-signatures.ts';
import type { Application } from './state.ts';

const POLL_MS = 1000;
const RETRY_MS = 15_000;

type Grant = NonNullable<Application['startingCoins']>;

export function addStartingPayments(context: AuthorityContext, signatures: StartingSignatures, proposals: Proposals): void {
  const { applications, operatorRoutes, scheduler, stopped } = context;
  scheduler.repeat('starting-coins-not-proposed', POLL_MS, proposeDue, { retryMs: () => RETRY_MS });
  operatorRoutes.post('/v3/starting-coins', startingCoinsSchema, async ({ applicationId, wei }) => {
    const grant = await update(applicationId, (known) => (known.stage === 'granted' ? { ...known, wei } : known));
    return { version: 3, applicationId, wei: grant.wei };
  });

  async function proposeDue(): Promise<void> {
    const failures: unknown[] = [];
    for (const { applicationId, state, enrolments, startingCoins } of applications.all()) {
      const account = enrolments[0]?.enrolment.pseudonym;
      const isOwed = state === 'approved' && startingCoins !== undefined && startingCoins.wei !== '0' && startingCoins.stage !== 'proposed';
      if (!isOwed || account === undefined || stopped.aborted) continue;
      // A payment that fails must not hold up the others.
      await propose(applicationId, account).catch((error: unknown) => failures.push(error));
    }
    if (failures.length > 0) throw failures[0];
  }

  async function propose(applicationId: Hex, account: Hex): Promise<void> {
    const { wei } = await update(applicationId, (known) => ({ ...known, stage: 'due' }));
    const call = startingCoinsCall(account, wei);
    if ((await signatures.refusal(call)) === null) await proposals.propose(call);
    await update(applicationId, (known) => ({ ...known, stage: 'proposed' }));
  }

  function update(applicationId: Hex, next: (known: Grant) => Grant): Promise<Grant> {
    return applications.exclusively(async () => {
      const application = applications.require(applicationId);
      const startingCoins = next(application.startingCoins ?? { wei: '0', stage: 'granted' });
      await applications.save({ ...application, startingCoins });
      return startingCoins;
    });
  }
}
