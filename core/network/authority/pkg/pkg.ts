/**
 * Starts the service of an authority that belongs to a network (paper sections 6.1 and 6.2; docs/spec/authorities.md). An authority is one
 * company's service that admits members, issues decryption keys and judges unconfirmed sales. Together, a network's authorities act as the
 * paper's private key generator (PKG). This file creates the service's modules and connects them through a shared `AuthorityContext`.
 */

import type { FastifyInstance } from 'fastify';
import type { ChainIndex } from '../../../platform/chain/index/chain-index.ts';
import type { RunningService } from '../../../platform/http/server/http-service.ts';
import type { TransactionSender } from '../../../platform/rules/chain/chain.ts';
import { tradeMessagesVersion } from '../../../platform/rules/market/messages.ts';
import type { AuthorityCard } from '../../../platform/rules/network/network-file.ts';
import { Outbox } from '../../../platform/rules/workflows/outbox.ts';
import type { JudgePolicy } from '../../../trade/judge/judge.ts';
import { addAllowances } from '../allowance-task.ts';
import { Approvals } from '../approvals.ts';
import { Ceremonies } from '../ceremony/ceremonies.ts';
import { addCeremonyRoutes } from '../ceremony/routes.ts';
import { addMemberChanges } from '../changes/routes.ts';
import type { AuthorityContext } from '../context.ts';
import { addHealth } from '../health.ts';
import { addInfo } from '../info.ts';
import { addJudge } from '../judge/routes.ts';
import { KeyIssuer } from '../key-issuer.ts';
import { networkFilePolicy } from '../network-file-policy.ts';
import { revocationPolicy, validatorPolicy } from '../operator-policies.ts';
import { paymentPolicy } from '../payment-policy.ts';
import { planDecision, planPolicy } from '../plans/policy.ts';
import { addMemberPlans } from '../plans/routes.ts';
import { PlanStore } from '../plans/store.ts';
import { Proposals } from '../proposals.ts';
import { type BackgroundTask, type ServerConfig, startAuthorityServer } from '../server.ts';
import { Signatures } from '../signatures.ts';
import { StartingSignatures } from '../starting-signatures.ts';
import { AdmissionStore } from './admission-store.ts';
import { addAdmissionRoutes } from './admissions.ts';
import { addChainTokens } from './chain-tokens.ts';
import { addEnrolmentRoutes, type EnrolmentLimits } from './enrolments.ts';
import { addGrantedCoinsRoutes } from './granted-coins.ts';
import { KeptMembers } from './kept-members.ts';
import { PkgNames } from './names.ts';
import { addPseudonymLimitRoutes } from './pseudonym-limits.ts';
import { ReaderStore } from './reader-store.ts';
import { addRoleRoutes } from './roles.ts';
import { addStartingPayments } from './starting-payments.ts';
import { Applications } from './state.ts';

export interface PkgConfig
  extends ServerConfig,
    Pick<AuthorityContext, 'followed' | 'provider' | 'chain' | 'freshness' | 'trade' | 'authorities'> {
  readonly card?: AuthorityCard | undefined;
  readonly sender: TransactionSender;
  readonly judgePolicy: JudgePolicy;
  /**
   * The local index of the chain, which lists the members' accounts.
   * Without it, the authority neither sends small amounts of coins to empty accounts (allowances), nor issues access tokens for the chain.
   */
  readonly index?: ChainIndex;
  readonly limits?: Partial<EnrolmentLimits>;
}

/**
 * Starts the service.
 * @throws AppError if the port or the home is unusable, or if the public parameters on the chain are not those of this authority
 */
export async function startPkg(config: PkgConfig): Promise<RunningService> {
  const { followed, provider, chain, freshness, trade, authorities, documents, sender } = config;
  return startAuthorityServer(config, async (app, base) => {
    const outbox = new Outbox(documents, sender);
    const applications = await Applications.open(documents);
    return addModules(app, { ...base, followed, provider, chain, freshness, trade, authorities, outbox, applications }, config);
  });
}

/** Adds the routes and signing policies of all modules. Returns their background tasks. */
async function addModules(app: FastifyInstance, context: AuthorityContext, config: PkgConfig): Promise<BackgroundTask[]> {
  addInfo(app, context, config.card);
  app.get('/v2/network', async () => ({ version: tradeMessagesVersion, file: context.followed.text }));
  const approvals = new Approvals(context);
  const signatures = new Signatures(context, approvals);
  const proposals = new Proposals(context, approvals, signatures);
  const startingSignatures = new StartingSignatures(context, approvals);
  addStartingPayments(context, startingSignatures, proposals);
  const names = await PkgNames.open(context);
  const keptMembers = new KeptMembers(context, approvals, signatures, names);
  for (const module of [approvals, signatures, proposals, names, keptMembers]) module.addRoutes(app);
  const plans = await PlanStore.open(context, approvals);
  const ceremonies = await Ceremonies.open(context, plans, signatures);
  addCeremonyRoutes(app, context, ceremonies, signatures);
  signatures.addPolicy(ceremonies.policy);
  signatures.addPolicy(planPolicy(context, plans));
  signatures.addPolicy(paymentPolicy(context, startingSignatures));
  for (const policy of [revocationPolicy, validatorPolicy]) signatures.addPolicy(policy(context, signatures));
  const readers = await ReaderStore.open(context.documents);
  signatures.addPolicy(networkFilePolicy(context, ceremonies.checkKeys));
  const changes = addMemberChanges(app, context, approvals, signatures, planDecision(plans, context));
  const planTask = addMemberPlans(app, context, { store: plans, signatures, changes, ceremonies });
  const tasks: BackgroundTask[] = [proposals, ceremonies, changes, planTask];

  addEnrolmentRoutes(app, context, config.limits);
  addAdmissionRoutes(app, context, await AdmissionStore.open(context.documents));
  addRoleRoutes(app, context);
  addPseudonymLimitRoutes(app, context, signatures);
  addGrantedCoinsRoutes(app, context);
  if (config.index !== undefined) addChainTokens(app, context, { index: config.index, plans, readers });
  addHealth(app, context, config);
  const issuer = await KeyIssuer.open(context);
  issuer.addRoutes(app);
  if (context.followed.network.markets.length > 0) tasks.push(addJudge(app, context, issuer.parameters, signatures, config.judgePolicy));
  if (context.followed.network.markets.length > 0 && config.index !== undefined) addAllowances(context, config.index);

  return tasks;
}
