/**
 * The service of an authority in a network (paper sections 6.1 and 6.2; docs/authorities.md). With one authority it is the PKG.
 * This file builds the context and connects the modules.
 */

import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { asking } from '../adapters/chain/contract-events.ts';
import type { RunningService } from '../adapters/http/http-service.ts';
import { isAppError } from '../base/app-error.ts';
import type { Hex } from '../base/bytes.ts';
import type { TransactionSender } from '../sharing/chain.ts';
import type { AuthorityCard } from '../sharing/network-file.ts';
import { Outbox } from '../sharing/outbox.ts';
import { type PkgInfo, pkgMessagesVersion } from '../sharing/pkg-messages.ts';
import { tradeMessagesVersion } from '../sharing/trade/messages.ts';
import { Approvals } from './authority/approvals.ts';
import { addMemberChanges } from './authority/changes.ts';
import type { AuthorityContext } from './authority/context.ts';
import { addInfo } from './authority/info.ts';
import { networkFilePolicy } from './authority/network-file-policy.ts';
import { paymentPolicy, revocationPolicy, validatorPolicy } from './authority/operator-policies.ts';
import { Proposals } from './authority/proposals.ts';
import { type BackgroundTask, type ServerConfig, startAuthorityServer } from './authority/server.ts';
import { Signatures } from './authority/signatures.ts';
import { Judge } from './judge.ts';
import { type EnrolmentLimits, PkgEnrolments } from './pkg-enrolments.ts';
import { PkgIdentityKeys } from './pkg-identity-keys.ts';
import { addJudgements } from './pkg-judgements.ts';
import { addOpenings } from './pkg-openings.ts';
import { Applications, openPkgAuthority } from './pkg-state.ts';

export interface PkgConfig extends ServerConfig, Pick<AuthorityContext, 'followed' | 'provider' | 'chain' | 'trade' | 'authorities'> {
  readonly card?: AuthorityCard | undefined;
  readonly sender: TransactionSender;
  readonly limits?: Partial<EnrolmentLimits>;
}

/** Starts the service. @throws AppError if the port or the home is unusable, or the chain records different public parameters */
export async function startPkg(config: PkgConfig): Promise<RunningService> {
  const { followed, provider, chain, trade, authorities, documents, sender } = config;
  await openPkgAuthority(documents, config.engine, config.random);
  return startAuthorityServer(config, async (app, base) => {
    const [outbox, applications] = [new Outbox(documents, sender), await Applications.open(documents)];
    return addModules(app, { ...base, followed, provider, chain, trade, authorities, outbox, applications }, config);
  });
}

/** Adds the routes and signing policies of all modules. Returns their background tasks. */
async function addModules(app: FastifyInstance, context: AuthorityContext, config: PkgConfig): Promise<BackgroundTask[]> {
  addInfo(app, context, config.card);
  const tasks: BackgroundTask[] = [];
  app.get('/v2/network', async () => ({ version: tradeMessagesVersion, file: context.followed.text }));
  const approvals = new Approvals(context);
  const signatures = new Signatures(context, approvals);
  const proposals = new Proposals(context, approvals, signatures);
  for (const module of [approvals, signatures, proposals]) module.addRoutes(app);
  for (const policy of [paymentPolicy, revocationPolicy, validatorPolicy]) signatures.addPolicy(policy(context, signatures));
  signatures.addPolicy(networkFilePolicy(context));
  tasks.push(proposals);
  tasks.push(addMemberChanges(app, context, approvals, signatures));

  new PkgEnrolments(context, config.limits).addRoutes(app);
  tasks.push(...(await addKeysAndJudge(app, context)));

  return tasks;
}

async function addKeysAndJudge(app: FastifyInstance, context: AuthorityContext): Promise<BackgroundTask[]> {
  const { documents, engine, random, log, followed, provider } = context;
  const authority = await openPkgAuthority(documents, engine, random);
  const network = { chainId: BigInt(followed.network.chain.chainId), ...followed.network.contracts };
  const options = { ...context, authority, network };
  const identityKeys = new PkgIdentityKeys(options);
  try {
    await identityKeys.confirmParameters();
  } catch (error) {
    // The PKG starts even if the chain is offline. It accepts applications, but issues no keys until the chain answers.
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    log({ event: 'chain-unreachable', data: { service: 'PKG' } });
  }
  const info: PkgInfo = {
    version: pkgMessagesVersion,
    chainId: network.chainId.toString(),
    contracts: { entityRegistry: network.entityRegistry, dataRecords: network.dataRecords, sharingMarket: network.sharingMarket },
    publicParameters: authority.encodedParameters,
    parametersHash: authority.parametersHash,
    enrolmentAddress: authority.enrolmentAccount.address.toLowerCase() as Hex,
  };
  app.get('/v1/info', async () => info);
  identityKeys.addRoutes(app);
  if (followed.network.markets.length === 0) return [];
  addOpenings(app, options);
  const coinsOf = asking((account: string) => provider.getBalance(account));
  const judge = new Judge({ ...options, coinsOf, certificateAuthority: followed.network.authority, folder: join(context.home, 'judge') });
  addJudgements(app, judge, context.requireOperator);
  return [judge];
}
