/**
 * The steps that the proposing company, the first founder, takes when several companies found a network.
 * It collects the founders' signed consents, hands control of the validators to all founders, generates the master secret with them,
 * deploys the contracts, and records the network file. Each step reads the chain first, so the whole series is safe to repeat.
 */
import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import { toHex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { english, listed, type Sentence, say } from '../../../base/sentence.ts';
import { providerOf } from '../../../platform/chain/connection/connect.ts';
import { deployAuthorities } from '../../../platform/chain/contracts/contract-deployment.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { authorityConnection } from '../../../platform/clients/authority.ts';
import { keySigner } from '../../../platform/http/request-signature.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import type { AuthorityCard } from '../../../platform/rules/network/network-file.ts';
import { retry } from '../../../platform/system/polling.ts';
import { type DeploymentSite, deployerAt, deployNetwork } from '../../founding/deployment.ts';
import { recordFile, stateOf } from '../../founding/first-file.ts';
import { transferValidatorControl } from '../../founding/hand-over.ts';
import { changeResponseSchema, isSignedPiece, type Piece } from '../../rules/changes/document.ts';
import { withHash } from '../../rules/founding-file.ts';
import type { FoundingProgress } from '../../rules/nodes/founding-progress.ts';
import type { NewcomerChanges } from '../changes/routes.ts';
import { completeChange } from '../changes/run-change.ts';
import type { AuthorityBase } from '../context.ts';
import type { Founder } from './founder.ts';
import type { PlannedNetwork } from './planned-network.ts';

/** How to retry the first read of the chain, because the validators need a moment to start. */
const chainStart = { everyMs: 500, forMs: 60_000 };

const deployedSchema = z.strictObject({ version: z.literal(1), id: hexOfLength(32), file: z.string() });
/** Keeps the first network file, so that a later attempt does not deploy the contracts again. */
const deployedDocument = singleDocument('authority-founding-file', deployedSchema);

export interface FoundingRun {
  readonly base: AuthorityBase;
  readonly founder: Founder;
  readonly changes: Pick<NewcomerChanges, 'propose'>;
  readonly planned: PlannedNetwork;
  readonly signal: AbortSignal;
  /** The progress that the operator sees. The steps update it in place. */
  readonly progress: FoundingProgress;
  /** The consents so far, by company. */
  readonly consents: Map<string, Piece>;
}

/** Sends the plan and the known consents to every founder. Returns whether all of them have started the chain. */
export async function inviteFounders(run: FoundingRun): Promise<boolean> {
  const { planned, progress, consents } = run;
  const founders = planned.proposal.next;
  const known = [...consents.values()];
  const problems = (await Promise.all(founders.map((card) => invite(run, card, known)))).filter((problem) => problem !== null);
  progress.missing = founders.map(({ name }) => name).filter((name) => !consents.has(name));
  if (progress.missing.length > 0) progress.stage = 'approvals';
  if (problems.length > 0 || progress.stage === 'approvals') progress.error = problems.length > 0 ? listed(problems, ' ') : null;
  return problems.length === 0 && known.length === founders.length && progress.missing.length === 0;
}

/**
 * Asks one founder for its consent, and stores the consent in `run`.
 * Returns a message if the founder is unreachable, refuses, or sends an invalid consent, and otherwise null.
 */
async function invite(run: FoundingRun, card: AuthorityCard, consents: readonly Piece[]): Promise<Sentence | null> {
  try {
    const response = await askFounder(run, card, consents);
    run.consents.delete(card.name);
    if (response === 'waiting') return null;
    if (response === 'refused') return say`${card.name} refused the founding.`;
    if (response.author !== card.account || !isSignedPiece(response, run.planned.id)) return say`${card.name} sent an invalid approval.`;
    run.consents.set(card.name, response);
    return null;
  } catch (error) {
    if (!isAppError(error)) throw error;
    return say`The founding waits for ${card.name}: ${error.sentences.what}`;
  }
}

async function askFounder({ base, founder, planned, signal }: FoundingRun, card: AuthorityCard, consents: readonly Piece[]) {
  if (card.account === base.keys.account.address) return founder.consent(planned, consents);
  const value = { version: 3, plan: planned.plan, consents };
  const request = { method: 'POST', path: '/v3/founders', value, signer: keySigner(base.keys.requestKey), signal };
  return (await authorityConnection(card).requestJson(request, changeResponseSchema)).piece;
}

/** Takes the steps from the first block until the chain has recorded the network file. */
export async function buildNetwork(run: FoundingRun): Promise<void> {
  const { base, planned, signal } = run;
  const { proposal, network, market } = planned;
  signal.throwIfAborted();
  // Use only our own chain node, because another company's node could make the first transaction fail with a false gas estimate.
  const provider = providerOf(proposal.network, { rpcUrl: network.chain.rpcUrls[0] });
  const disconnect = () => provider.destroy();
  signal.addEventListener('abort', disconnect);
  const keys = { treasuryKey: toHex(base.keys.account.privateKey), networkKey: toHex(base.keys.requestKey.privateKey) };
  const onDeployed = (step: Sentence) => base.log({ event: 'founding-deployed', data: { what: english(step) } });
  const site = { network, market, keys, provider, onDeployed };
  try {
    await handOverChain(run, site);
    if ((await stateOf(site, proposal)).networkFile !== null) return;
    const file = await createFirstFile(run, site);
    enterStage(run, 'file');
    await recordFile(site, proposal, file, base.keys.requestKey, signal);
  } finally {
    signal.removeEventListener('abort', disconnect);
    disconnect();
  }
}

function enterStage({ progress }: FoundingRun, stage: FoundingProgress['stage']): void {
  if (progress.stage !== stage) progress.error = null;
  progress.stage = stage;
}

/** Deploys the contract `Authorities`, through which the founders decide together, and gives it control of the validators. */
async function handOverChain(run: FoundingRun, site: DeploymentSite): Promise<void> {
  const { contract, next, network } = run.planned.proposal;
  if (run.progress.stage === 'approvals') enterStage(run, 'chain');
  const readCode = withChainErrors(() => site.provider.getCode(contract));
  const code = await retry(readCode, (error) => isAppError(error, 'CHAIN_UNREACHABLE'), { ...chainStart, signal: run.signal });
  const accounts = next.map(({ account }) => account);
  if (code === '0x') await deployAuthorities(deployerAt(site), accounts);
  await transferValidatorControl(site.provider, site.keys.treasuryKey, network, contract);
}

/**
 * Generates the master secret with the other founders, deploys the contracts, and returns the first network file.
 * Reuses the file of an earlier attempt.
 */
async function createFirstFile(run: FoundingRun, site: DeploymentSite): Promise<string> {
  const { documents, engine } = run.base;
  const { id, proposal } = run.planned;
  const deployed = await documents.load(deployedDocument);
  if (deployed?.id === id) return deployed.file;
  enterStage(run, 'secret');
  const { parameters } = await completeChange(proposal, run.changes.propose, site.provider, site.keys.treasuryKey);
  enterStage(run, 'contracts');
  const secret = { contract: proposal.contract, ...withHash(engine, parameters) };
  const file = await deployNetwork(site, secret, proposal.next, proposal.network.firstBlock);
  await documents.save(deployedDocument, { version: 1, id, file });
  return file;
}
