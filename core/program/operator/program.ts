/**
 * Implements the operations that a network's operator can call, which are declared in core/network/operations/operator.ts.
 * The desktop app and the command line are the two hosts of this program, and both use these handlers.
 * `home` is the folder of the operator's company, `lock` is the passphrase or key that decrypts it, and the *authority* is the company's
 * key service. Some actions open the operator's store themselves, so they run inside `operator.whileClosed`.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { companyName } from '../../base/company-name.ts';
import { english, say } from '../../base/sentence.ts';
import { SharedResource } from '../../base/shared-resource.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { clockComplaint } from '../../ledger/block-time.ts';
import type { GenesisDocument } from '../../ledger/genesis.ts';
import { paceSeries } from '../../ledger/pace.ts';
import { localValidatorsIn } from '../../network/company/local-validators.ts';
import { isNode, readNode } from '../../network/company/node-folder.ts';
import { type OperatorKeys, readOperatorKeys } from '../../network/company/operator-keys.ts';
import { ownAuthority as connectAuthority } from '../../network/company/own-authority.ts';
import { routeToOwnNode } from '../../network/company/own-port.ts';
import type { OperatorOperation, OperatorRequest, OperatorResponse } from '../../network/operations/operator.ts';
import type { ApplicationView } from '../../network/operations/operator-views.ts';
import { ceremonyWatch } from '../../platform/ceremony/call-watch.ts';
import { findCeremony } from '../../platform/ceremony/hosts.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { type CallContext, type Link, viewOfError } from '../../platform/hosting/link.ts';
import { companyNetwork, networkIn } from '../../platform/network-file/renewal.ts';
import type { DeepReadonly } from '../../platform/operations/shapes.ts';
import { entityRoles } from '../../platform/rules/chain/chain-reader.ts';
import type { RequestedName } from '../../platform/rules/membership/name-messages.ts';
import type { RequestedRole } from '../../platform/rules/membership/role-requests.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { qualityKeyState } from '../../platform/rules/network/quality-keys.ts';
import { retry } from '../../platform/system/polling.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { LastSigned, validatorCompanies } from './inspection/validators.ts';
import type { NetworkOperator, OperatedApplication } from './operator.ts';
import { describeProposalForOperator, withReason } from './proposals.ts';
import { pseudonymLimitAt } from './pseudonym-limits.ts';
import { webhookAt } from './webhook.ts';

/** The number of points in the charts of throughput and latency. */
const PACE_POINTS = 120;

interface OperatorHost {
  readonly home: string;
  readonly lock: DocumentLock;
  /** Aborts when the host stops. */
  readonly signal: AbortSignal;
  /** Connects to a storage node that the host runs. */
  readonly peer: ((name: string) => Promise<Link>) | null;
  network(): Promise<Network>;
  log(line: string): void;
}

type OperatorHandlers = {
  readonly [Name in OperatorOperation]: (
    request: OperatorRequest<Name>,
    context: CallContext,
  ) => Promise<DeepReadonly<OperatorResponse<Name>>>;
};

/**
 * Creates the handlers. The host must validate requests, and close the returned `operator` when it stops.
 * Rarely needed modules are imported on demand, so commands start quickly.
 */
export function openOperatorProgram({ home, lock, signal, peer, network, log }: OperatorHost) {
  const operator = new SharedResource(async () => (await import('./operator.ts')).openNetworkOperator(home, await network(), lock));
  routeToOwnNode(home);
  let keys: OperatorKeys | undefined;
  let genesis: GenesisDocument | undefined;
  const lastSigned = new LastSigned();

  /** Connects to the company's own authority service. This also works before it has joined a network. */
  async function ownAuthority() {
    keys ??= await readOperatorKeys(home, lock);
    // Do not cache the client, because the authority's address can change while this program runs.
    return connectAuthority(home, keys.decisionKey);
  }

  /** Like {@link ownAuthority}, but throws without a network, because the authority then lacks the routes about members. */
  async function joinedAuthority() {
    await network();
    return ownAuthority();
  }

  async function inspection() {
    const { genesisIn, inspectNetwork } = await import('./inspection/inspection.ts');
    const known = await network();
    genesis ??= await genesisIn(home, known);
    return inspectNetwork(known, genesis);
  }

  async function publishCheckpoint() {
    const change = await import('./changes/checkpoint-change.ts');
    return operator.whileClosed(() => change.publishCheckpoint(home, lock));
  }

  /**
   * Publishes a new checkpoint (the block from which programs verify the chain) after the validators have changed. Returns the error if
   * that fails. A network without a checkpoint gets its first one only when its operator asks for it.
   */
  async function advanceCheckpoint() {
    try {
      if ((await networkIn(home)).network.checkpoint !== undefined) await publishCheckpoint();
      return null;
    } catch (error) {
      if (!isAppError(error)) throw error;
      return viewOfError(error);
    }
  }

  /** Returns the newest network file, the signed list of services that is included in every invitation. */
  async function networkFile() {
    await network();
    return companyNetwork(home);
  }

  const mustSplit = async () => (await import('./changes/pkg-split.ts')).needsSplit((await networkIn(home)).network);

  const own = { home, lock, signal };
  const founding = () => import('../../network/node/founding.ts');
  const plans = () => import('../../network/node/plans.ts');

  const handlers: OperatorHandlers = {
    'ownNetwork.init': async (plan, context) => (await import('./founding/init.ts')).initNetwork({ ...plan, home, lock }, log, context),
    'ownNetwork.initNode': async (node, context) => {
      if (await isFoundingUnfinished(home)) return handlers['ownNetwork.foundNode'](node, context);
      const { createNode } = await import('../../network/node/creation.ts');
      await operator.whileClosed(() => createNode({ ...node, ...own }));
      return {};
    },
    'ownNetwork.foundNode': async (node, context) => {
      const { foundNode } = await import('./founding/lone-node.ts');
      await operator.whileClosed(() => foundNode({ ...node, home, lock }, log, context));
      return {};
    },
    'ownNetwork.closeOldPorts': async () => {
      const { closeOldPorts } = await import('./changes/old-ports.ts');
      await operator.whileClosed(() => closeOldPorts(home, lock));
      return {};
    },
    'ownNetwork.initAuthority': async ({ host, tls, ...plan }) => {
      const reach = host === undefined ? undefined : { host, ...(tls && { tls }) };
      const { card, address } = await (await import('../../network/authority/home.ts')).createAuthorityHome({ ...plan, home, lock, reach });
      return { name: card.name, address, account: card.account };
    },
    'ownNetwork.upgrade': async () => {
      const { upgradeNetwork } = await import('./changes/upgrade.ts');
      const upgrade = () => upgradeNetwork({ home, lock, onStep: (step) => log(`made: ${english(step)}`), onProvingKeys: log });
      return { proxies: (await operator.whileClosed(upgrade)).proxies.length };
    },
    'ownNetwork.found': async (order, context) => {
      const { proposeFounding, isFoundedWith } = await founding();
      const onProvingKeys = (text: string, fraction: number) => {
        log(text);
        context.onProgress({ step: 'network-proving-keys', fraction });
      };
      return proposeFounding({ ...order, ...own, signal: context.signal, onProvingKeys }).catch(async (error: unknown) => {
        // Ignore the error if the founding was completed before or during this call.
        if (isAppError(error) && (await isFoundedWith(home, order.addresses))) return null;
        throw error;
      });
    },
    'ownNetwork.changeNodes': (change) => operator.whileClosed(async () => (await plans()).proposePlan({ ...change, ...own })),
    'ownNetwork.move': (move) => {
      const closeChain = async () => (await import('./changes/closing.ts')).closeBeforeMove(home, lock, log);
      return operator.whileClosed(async () => (await plans()).proposeMove({ ...move, ...own }, closeChain));
    },
    'ownNetwork.awaitFounding': async (_, { onProgress }) => {
      const { name } = await (await founding()).waitUntilFounded({ ...own, onProgress });
      return { name };
    },
    'ownNetwork.awaitPlan': async ({ id }, context) => (await plans()).waitForPlan(await ownAuthority(), id as Hex, context),

    'ownNetwork.applications': () =>
      operator.use(async (open) => {
        const applications = await open.members();
        const requests = await requestsAt(open.authority);
        return applications.map((application) => describeApplication(application, requests));
      }),
    'ownNetwork.decide': ({ applicationId, outcome, reason, startingCoins }) =>
      operator.use(async (open) => {
        const id = applicationId as Hex;
        if (outcome === 'approve' && startingCoins !== undefined) await open.startingCoins.promise(id, BigInt(startingCoins));
        const decided = await withReason(open.authority, reason, open.decide(id, outcome, reason));
        const members = await open.members();
        return describeApplication(members.find((member) => member.applicationId === id) ?? decided, await requestsAt(open.authority));
      }),
    'ownNetwork.admit': async (order) => (await import('./admissions.ts')).admit(await ownAuthority(), await networkFile(), order),
    'ownNetwork.invite': async (order) => (await import('./admissions.ts')).invite(await ownAuthority(), await networkFile(), order),
    'ownNetwork.admissions': async () => (await joinedAuthority()).admissions(),
    'ownNetwork.admitsWithCoins': async () => (await joinedAuthority()).admitsWithCoins(),
    'ownNetwork.withdrawAdmission': async ({ admissionId }) => (await joinedAuthority()).withdrawAdmission(admissionId as Hex),
    'ownNetwork.invitedMembers': (request) => operator.use(async (open) => (await import('./admissions.ts')).invitedMembers(open, request)),
    'ownNetwork.pseudonymLimit': async ({ applicationId }) => pseudonymLimitAt(await joinedAuthority(), applicationId),
    'ownNetwork.setPseudonymLimit': async ({ applicationId, pseudonymsMax }) =>
      pseudonymLimitAt(await joinedAuthority(), applicationId, pseudonymsMax),
    'ownNetwork.chainReaders': async () => (await ownAuthority()).chainReaders(),
    'ownNetwork.closeChain': async () => {
      const { closeChain } = await import('./changes/closing.ts');
      return operator.whileClosed(() => closeChain(home, lock));
    },
    'ownNetwork.addAuditor': async (order) => (await import('./auditors.ts')).addAuditor(home, await ownAuthority(), order),
    'ownNetwork.removeAuditor': async ({ auditorId }) => (await ownAuthority()).removeAuditor(auditorId),
    'ownNetwork.revokePseudonym': async ({ address }) => {
      await operator.use((open) => open.revokePseudonym(address as Hex));
      return {};
    },
    'ownNetwork.decideName': ({ applicationId, name, outcome, reason }) =>
      operator.use((open) => open.authority.decideName({ applicationId: applicationId as Hex, name: companyName(name), outcome, reason })),
    'ownNetwork.decideRole': async ({ applicationId, role, outcome, reason }) => {
      const { state } = await operator.use((open) =>
        open.authority.decideRole({ applicationId: applicationId as Hex, role, outcome, reason }),
      );
      return { applicationId, role, state };
    },
    'ownNetwork.grantStartingCoins': ({ applicationId, amount }) =>
      operator.use(async ({ startingCoins }) => {
        const id = applicationId as Hex;
        const granted = await startingCoins.promise(id, BigInt(amount));
        await startingCoins.send(signal);
        return { amount: String(granted), needsRepeat: await startingCoins.isUnsent(id) };
      }),
    'ownNetwork.awaitStartingCoins': async ({ applicationIds }) => {
      const coins = await operator.use(async (open) => open.startingCoins);
      const id = await operator.whileClosed(() => coins.awaitEnrolment(applicationIds as Hex[], signal));
      const send = () =>
        operator.use(async ({ startingCoins }) => {
          await startingCoins.send(signal);
          return { applicationId: id, isSent: !(await startingCoins.isUnsent(id)) };
        });
      return retry(send, (error) => isAppError(error, 'HOME_IN_USE'), { everyMs: 1000, signal });
    },
    'ownNetwork.fund': ({ address, amount, reason = '' }) =>
      operator.use((open) => withReason(open.authority, reason, open.fund(address as Hex, BigInt(amount)))),
    'ownNetwork.memberCoins': ({ applicationId }) => operator.use((open) => open.memberCoins(applicationId as Hex)),
    'ownNetwork.judge': async ({ offerId, decide }) => {
      const judgement = await operator.use((open) => open.judge(BigInt(offerId), decide));
      if (judgement === 'waiting') return { state: 'waiting', step: null, reason: null };
      if (judgement.ok) return { state: judgement.isUnseen ? 'unseen' : 'checked', step: null, reason: null };
      return { state: 'checked', step: judgement.step, reason: judgement.reason };
    },

    'ownNetwork.settlement': ({ month }) => operator.use(({ settlement }) => settlement.months(month)),
    'ownNetwork.statement': ({ month, applicationId }) =>
      operator.use(({ settlement }) => settlement.statement(month, applicationId as Hex | undefined)),
    'ownNetwork.markPaid': async ({ month, applicationId, outside }) => {
      await operator.use(({ settlement }) => settlement.mark(month, applicationId as Hex, outside));
      return {};
    },
    'ownNetwork.letterhead': () => operator.use(({ settlement }) => settlement.letterhead()),
    'ownNetwork.setLetterhead': async (change) => {
      await operator.use(({ settlement }) => settlement.setLetterhead(change));
      return {};
    },
    'ownNetwork.rates': async () => (await networkIn(home)).network.rates ?? null,
    'ownNetwork.changeRate': async ({ change }) => {
      const { changeRate } = await import('./changes/rate-change.ts');
      const { isNew } = await operator.whileClosed(() => changeRate(home, lock, change));
      return { isNew };
    },

    'ownNetwork.blocks': ({ before, search = '' }) => operator.use(({ blocks }) => blocks.page(before, search)),
    'ownNetwork.block': async ({ number }) => {
      const { hash, header, transactions: all } = await (await inspection()).block(number);
      const { height, parentHash, timestampSeconds: atSeconds, epoch, view, transactionsRoot, stateRoot, receiptsRoot } = header;
      const gasUsed = Number(header.gasUsed);
      const transactions = all.map((transaction) => ({ ...transaction, value: String(transaction.value) }));
      return { number: height, hash, parentHash, atSeconds, epoch, view, transactionsRoot, stateRoot, receiptsRoot, gasUsed, transactions };
    },
    'ownNetwork.checkBlock': async ({ number }) => {
      const { describeFinality } = await import('../../platform/network-file/block-verification.ts');
      return describeFinality(await (await inspection()).verify(number));
    },
    'ownNetwork.validators': async () => {
      const local = await localValidatorsIn(join(home, 'pkg'));
      const inspected = await inspection();
      const survey = await inspected.survey(local);
      const companies = await validatorCompanies(home, await network(), inspected.genesis, local);
      const groups = survey.groups.map((group) => group.map((member) => ({ ...member, company: companies.get(member.key) ?? null })));
      return { ...survey, groups };
    },
    'ownNetwork.lastSigned': async () => {
      const newest = await operator.use((open) => open.newestBlock());
      return lastSigned.update(newest?.number ?? 0, (await inspection()).signers);
    },
    'ownNetwork.epoch': () => operator.use(describeEpoch),
    'ownNetwork.changeValidators': async ({ change }, { onProgress }) => {
      onProgress({ step: 'change-validators', fraction: null });
      const { number, startHeight } = await operator.use((open) => open.changeValidators(change));
      return { epoch: number, blockNumber: startHeight, checkpointError: await advanceCheckpoint() };
    },
    'ownNetwork.checkpoint': () => operator.use(async (open) => open.checkpoint(await network())),
    'ownNetwork.publishCheckpoint': publishCheckpoint,
    'ownNetwork.renewCertificates': async (_, { onProgress }) => {
      const { renewCertificates } = await import('./changes/certificate-change.ts');
      const onSealed = (code: string) => {
        const detail = say`The new certificates have the code ${code}. Tell this code to each company that must approve the certificates, so that it can compare the code with the one in the proposal.`;
        onProgress({ step: 'certificates', fraction: null, detail });
      };
      const { code, isResumed, unswitched } = await operator.whileClosed(() => renewCertificates(home, lock, onSealed));
      return { code, isResumed, unswitched };
    },
    'ownNetwork.misbehaviour': async () => {
      const records = await operator.use((open) => open.misbehaviour());
      return records.map(({ recordedAt: _, ...record }) => {
        return { ...record, epoch: Number(record.epoch), height: Number(record.height), view: Number(record.view) };
      });
    },
    'ownNetwork.pace': async ({ minutes }) => {
      const toMs = systemClock.nowMs();
      const fromMs = toMs - minutes * 60_000;
      const pace = await (await inspection()).pace(fromMs);
      return pace && { fromMs, toMs, sinceMs: pace.sinceMs, ...paceSeries(pace, { fromMs, toMs, parts: PACE_POINTS }) };
    },
    'ownNetwork.proxies': async () =>
      (await import('./inspection/storage.ts')).storageViews(home, existsSync(join(home, 'proxy-1')) ? peer : null, await network()),
    'ownNetwork.memberUsage': () => operator.use(async (open) => (await import('./member-storage.ts')).memberUsage(home, open)),
    'ownNetwork.freeStorage': () => operator.use(async (open) => (await import('./member-storage.ts')).freeRevokedStorage(home, open)),
    'ownNetwork.setQuotas': async ({ nodes, quotas }) => {
      const { changeQuotas } = await import('../../platform/hosting/quotas.ts');
      for (const node of nodes) await changeQuotas(join(home, `proxy-${node}`), quotas);
      return {};
    },

    'ownNetwork.webhook': async () => webhookAt(await ownAuthority()),
    'ownNetwork.changeWebhook': async ({ action, url }) => webhookAt(await ownAuthority(), { action, url }),
    'ownNetwork.health': async () => (await import('../../network/health/network-health.ts')).healthIn(home, await network(), systemClock),
    'ownNetwork.status': async () => {
      const { nodeStatus } = await import('../../network/node/status.ts');
      return nodeStatus(home, ownAuthority, (filter) => operator.use(({ countRequests }) => countRequests(filter)));
    },
    'ownNetwork.address': async () => (await import('../../network/authority/home.ts')).addressOf(home),
    'ownNetwork.authorities': async () => {
      const survey = await (await import('./inspection/authorities.ts')).surveyAuthorities(home);
      const backups = await (await import('../../network/authority/pkg/backups.ts')).knownBackups(join(home, 'pkg'));
      const ownNode = await (await import('../../network/authority/own-node.ts')).ownNodeOf(home);
      return { ...survey, needsSplit: await mustSplit(), ownNode, wholeBackups: backups.map(({ path }) => path) };
    },
    'ownNetwork.companies': async ({ addresses }) => {
      const { companyAt } = await import('./inspection/company.ts');
      return Promise.all(addresses.map((address) => companyAt(address, signal)));
    },
    'ownNetwork.changeAuthorities': async ({ change, split, renewsAgain }, { onProgress }) => {
      onProgress({ step: 'change-authorities', fraction: null });
      const { changeAuthorities } = await import('./changes/authorities.ts');
      const apply: typeof changeAuthorities =
        (split ?? (await mustSplit())) ? (await import('./changes/pkg-split.ts')).splitPkg : changeAuthorities;
      const propose = () => operator.whileClosed(() => apply(home, lock, change, signal));
      const first = await propose();
      const { network: _, ...changed } = change.renew && renewsAgain && !first.isNew ? await propose() : first;
      return changed;
    },
    'ownNetwork.proposals': async () => (await (await ownAuthority()).history()).map(describeProposalForOperator),
    'ownNetwork.decideProposal': async ({ id, outcome, reason }) =>
      describeProposalForOperator(await (await ownAuthority()).decide(id as Hex, outcome, reason)),

    'ownNetwork.qualityKey': async () => ({ state: qualityKeyState(await network()) }),
    'ownNetwork.addQualityKey': async (_, context) => {
      const { addQualityKey } = await import('./changes/quality-key.ts');
      const { isNew } = await operator.whileClosed(() => addQualityKey(home, lock, context));
      return { isNew };
    },

    'ownNetwork.ceremony': async () => (await findCeremony((await networkIn(home)).network))?.open ?? null,
    'ownNetwork.beginCeremony': ({ path, isRehearsal = false, isQuality }, context) =>
      operator.use(({ ceremony }) => ceremony.begin({ file: path, isRehearsal, isQuality }, ceremonyWatch(context, signal))),
    'ownNetwork.finishCeremony': (_, context) =>
      operator.use(async ({ ceremony }) => ({ outcome: await ceremony.finish(ceremonyWatch(context, signal)) })),
    'ownNetwork.cancelCeremony': async () => {
      await operator.use(({ ceremony }) => ceremony.cancel());
      return {};
    },
    'ownNetwork.plannedCeremony': async () => {
      const ceremonies = (await (await plans()).plansAt(await ownAuthority())).filter(({ isCeremony }) => isCeremony);
      return ceremonies.find(({ state }) => state === 'running') ?? ceremonies.find(({ state }) => state === 'approvals') ?? null;
    },
    'ownNetwork.proposeCeremony': async (request, context) => {
      const { proposeNodeCeremony } = await import('./node-ceremony.ts');
      return proposeNodeCeremony(home, await ownAuthority(), request, ceremonyWatch(context, signal));
    },
    'ownNetwork.giveUpCeremony': async () => (await import('./node-ceremony.ts')).giveUpNodeCeremony(home, await ownAuthority()),
  };
  return { handlers, operator };
}

/** Whether `node up --found` was interrupted before it closed its new network. That node must not start, because it may have a public host. */
async function isFoundingUnfinished(home: string): Promise<boolean> {
  if (!isNode(home) || (await readNode(home)).founded === undefined || (await networkIn(home)).network.nodes !== undefined) return false;
  return (await (await import('./founding/lone-node.ts')).sharedPeerPort(home)) !== undefined;
}

/** The public names and additional roles that members have requested after joining. */
interface MemberRequests {
  readonly names: readonly RequestedName[];
  readonly roles: readonly RequestedRole[];
}

async function requestsAt(authority: AuthorityOperatorClient): Promise<MemberRequests> {
  return { names: await authority.names(), roles: await authority.roles() };
}

function describeApplication(
  application: OperatedApplication & { readonly addresses?: readonly Hex[] },
  requests: MemberRequests,
): ApplicationView {
  const { applicationId, state, name, contact, submittedAtMs, pseudonyms, addresses } = application;
  const roles = Object.entries(entityRoles).flatMap(([role, bit]) => ((application.roles & bit) === 0 ? [] : [role]));
  const roleRequest = requests.roles.find((requested) => requested.applicationId === applicationId);
  const nameRequests = requests.names.filter((requested) => requested.applicationId === applicationId);
  const shown = nameRequests.find((requested) => requested.state === 'pending') ?? nameRequests.at(-1);
  return {
    applicationId,
    state,
    roles,
    name,
    contact,
    submittedAtMs,
    pseudonyms,
    address: addresses?.[0] ?? null,
    publicName: shown?.name ?? null,
    publicNameState: shown?.state ?? null,
    requestedRole: roleRequest?.role ?? null,
    requestedRoleState: roleRequest?.state ?? null,
  };
}

async function describeEpoch(operator: NetworkOperator): Promise<OperatorResponse<'ownNetwork.epoch'>> {
  const states = new Map((await operator.survey()).groups.flat().map(({ key, state }) => [key, state]));
  const { number, startHeight, validators: groups } = await operator.validators();
  const validators = groups.flatMap((listed, index) =>
    listed.map(({ key, host, port }) => ({ key, group: index + 1, host, port, state: states.get(key as Hex) ?? 'unreachable' })),
  );
  const newest = await operator.newestBlock();
  const clockWarning = newest === null ? null : clockComplaint({ timestampSeconds: newest.timestamp }, systemClock);
  return { epoch: number, sinceBlock: startHeight, validators, clockWarning };
}
