/**
 * The operator's service creates a network, approves or refuses members, and sends coins. It also reports on validators, blocks and
 * storage. The service can start before the network exists.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { readGenesisFile } from '../../../core/adapters/ledger/genesis-file.ts';
import { systemClock } from '../../../core/adapters/system/system-clock.ts';
import { AppError } from '../../../core/base/app-error.ts';
import { english, type Sentence, say } from '../../../core/base/sentence.ts';
import { SharedResource } from '../../../core/base/shared-resource.ts';
import type { GenesisDocument } from '../../../core/ledger/genesis.ts';
import { paceSeries } from '../../../core/ledger/pace.ts';
import type { ProgressView } from '../../../core/operations/shapes.ts';
import { path } from '../../../core/operations/shapes.ts';
import type { CallContext } from '../../../core/services/hosting/link.ts';
import { changeQuotas } from '../../../core/services/hosting/quotas.ts';
import { smallestGroups } from '../../../core/services/network/folders.ts';
import { companyNetwork } from '../../../core/services/network/renewal.ts';
import { upgradeNetwork } from '../../../core/services/operator/changes/upgrade.ts';
import { createNetwork, ownChainId } from '../../../core/services/operator/founding/creation.ts';
import { inspectNetwork, type NetworkInspection } from '../../../core/services/operator/inspection/inspection.ts';
import { storageViews } from '../../../core/services/operator/inspection/storage.ts';
import { openNetworkOperator, type ValidatorChange } from '../../../core/services/operator/operator.ts';
import { genesisOf } from '../../../core/services/validator/creation.ts';
import type { Network } from '../../../core/sharing/network-file.ts';
import { contract, type RequestOf, type ResponseOf } from '../../ipc-contract.ts';
import type { StartedService, Surroundings } from '../service-process.ts';
import { authoritiesHandlers, ceremonyHandlers, ownAuthorityHandlers } from './authorities.ts';
import { memberHandlers } from './members.ts';

/** If the proving keys must be created before the network, their creation fills this fraction of the progress bar. */
const provingKeysPart = 0.7;
/** The number of blocks per page. */
const blocksPage = 50;
/** The number of points in each of two charts: the throughput, and the time until a transaction is final. */
const paceParts = 120;

const configSchema = z.strictObject({ home: z.string().min(1).max(4096), key: z.instanceof(Uint8Array) });
/**
 * The window refers to the TLS files by tokens (random ids).
 * The main process replaces the tokens with paths before it forwards the request.
 */
const createSchema = contract['ownNetwork.create'].request.extend({
  tls: z.strictObject({ certificate: path, privateKey: path }).exactOptional(),
});

export async function startOperator(config: unknown, { main, peer, log }: Surroundings): Promise<StartedService> {
  const { home, key } = configSchema.parse(config);
  const lock = { key };
  const networkHere = async () => {
    requireNetworkFile(home);
    return (await companyNetwork(home)).network;
  };
  const operator = new SharedResource(async () => openNetworkOperator(home, await networkHere(), lock));
  let genesis: GenesisDocument | undefined;
  const inspecting = async () => {
    const network = await networkHere();
    genesis ??= await genesisIn(home, network);
    return inspectNetwork(network, genesis);
  };
  const changed = () => main.tell('data.changed', { topics: ['operator'] });

  const stopping = new AbortController();
  const operating = { home, lock, operator, changed, log, signal: stopping.signal };

  const changeValidators = async (
    { change }: RequestOf<'ownNetwork.changeValidators'>,
    { onProgress }: CallContext,
  ): Promise<ResponseOf<'ownNetwork.changeValidators'>> => {
    onProgress({ step: 'change-validators', fraction: null });
    const { startHeight } = await operator.use((working) => working.changeValidators(change as ValidatorChange));
    changed();
    return { blockNumber: startHeight };
  };

  const misbehaviour = async (): Promise<ResponseOf<'ownNetwork.misbehaviour'>> => {
    const records = await operator.use((working) => working.misbehaviour());
    return records.map(({ epoch, height, view, recordedAt: _, ...record }) => ({
      ...record,
      ...{ epoch: Number(epoch), height: Number(height), view: Number(view) },
    }));
  };

  const blocks = async ({ before }: RequestOf<'ownNetwork.blocks'>): Promise<ResponseOf<'ownNetwork.blocks'>> => {
    const found = await operator.use((working) => working.blocks(before, blocksPage));
    return found.map((block) => ({ ...block, gasUsed: Number(block.gasUsed) }));
  };

  const pace = async ({ minutes }: RequestOf<'ownNetwork.pace'>) => {
    const toMs = systemClock.nowMs();
    const fromMs = toMs - minutes * 60_000;
    const remembered = await (await inspecting()).pace(fromMs);
    if (remembered === null) return null;
    return { fromMs, toMs, sinceMs: remembered.sinceMs, ...paceSeries(remembered, { fromMs, toMs, parts: paceParts }) };
  };

  return {
    handlers: {
      create: (value: unknown, context: CallContext) => create(home, key, log, value, context),
      upgrade: async (): Promise<{ readonly proxies: number }> => {
        const onStep = (step: Sentence) => log(`made: ${english(step)}`);
        const { proxies } = await operator.whileClosed(() => upgradeNetwork({ home, lock, onStep, onProvingKeys: log }));
        return { proxies: proxies.length };
      },
      'ownNetwork.blocks': blocks,
      'ownNetwork.block': async ({ number }: RequestOf<'ownNetwork.block'>) => blockView(await inspecting(), number),
      'ownNetwork.checkBlock': async ({ number }: RequestOf<'ownNetwork.checkBlock'>) => checkBlock(await inspecting(), number),
      'ownNetwork.validators': async () => (await inspecting()).survey(),
      'ownNetwork.changeValidators': changeValidators,
      'ownNetwork.misbehaviour': misbehaviour,
      'ownNetwork.pace': pace,
      'ownNetwork.setQuotas': async ({ nodes, quotas }: RequestOf<'ownNetwork.setQuotas'>) => {
        for (const node of nodes) await changeQuotas(join(home, `proxy-${node}`), quotas);
        changed();
        return {};
      },
      ...memberHandlers(operating),
      ...ownAuthorityHandlers(operating),
      ...authoritiesHandlers(operating),
      ...ceremonyHandlers(operating),
      'ownNetwork.proxies': async (): Promise<ResponseOf<'ownNetwork.proxies'>> =>
        storageViews(existsSync(join(home, 'proxy-1')) ? peer : null, await networkHere()),
    },
    async stop() {
      stopping.abort();
      await operator.close();
    },
  };
}

/**
 * Reads the genesis document from `home`. If the company runs only an authority, `home` may have no `genesis.json`.
 * In that case, this function fetches the document from a validator.
 */
function genesisIn(home: string, network: Network): Promise<GenesisDocument> {
  const file = join(home, 'genesis.json');
  return existsSync(file) ? readGenesisFile(file) : genesisOf(network);
}

/** Creates the network, or resumes an interrupted creation. */
async function create(home: string, key: Uint8Array, log: Surroundings['log'], value: unknown, { signal, onProgress }: CallContext) {
  const { name, proxies, threshold, host, tls, founding } = createSchema.parse(value);
  let stage: ProgressView = { step: 'network-keys', fraction: 0 };
  let begun = 0;
  const tell = (next: ProgressView) => {
    signal.throwIfAborted();
    stage = next;
    onProgress(stage);
  };
  const onWaiting = (names: readonly string[], code: string) => {
    const detail = say`These companies have not approved yet: ${names.join(', ')}. Tell them this code by phone: ${code}.`;
    onProgress({ ...stage, step: 'network-founders', detail });
  };
  const network = await createNetwork({
    ...(founding && { founding: { ...founding, onWaiting } }),
    home,
    lock: { key },
    groups: smallestGroups,
    name,
    chainId: await ownChainId(home),
    proxies,
    threshold,
    firstPort: 0,
    ...(host === undefined ? {} : { reach: { host, ...(tls && { tls }) } }),
    signal,
    onStage: (step, fraction) => tell({ step: `network-${step}`, fraction: begun + (1 - begun) * fraction }),
    onProvingKeys: (text, fraction) => {
      log(text);
      begun = provingKeysPart * fraction;
      tell({ step: 'network-proving-keys', fraction: begun });
    },
    onStep: (detail) => {
      log(`made: ${english(detail)}`);
      tell({ ...stage, detail });
    },
  });
  return { name, development: network.development, groups: [...smallestGroups], proxies, threshold };
}

async function blockView(inspection: NetworkInspection, number: number): Promise<ResponseOf<'ownNetwork.block'>> {
  const { hash, header, transactions } = await inspection.block(number);
  const { height, parentHash, timestampSeconds: atSeconds, epoch, view, transactionsRoot, stateRoot, receiptsRoot, gasUsed } = header;
  return {
    ...{ number: height, hash, parentHash, atSeconds, epoch, view, transactionsRoot, stateRoot, receiptsRoot },
    gasUsed: Number(gasUsed),
    transactions: transactions.map((transaction) => ({ ...transaction, value: transaction.value.toString() })),
  };
}

/** Verifies a block's signatures and returns the signers. */
async function checkBlock(inspection: NetworkInspection, number: number): Promise<ResponseOf<'ownNetwork.checkBlock'>> {
  const { hash, block, certificate, committee, signers } = await inspection.verify(number);
  return {
    hash,
    epoch: block.header.epoch,
    view: certificate.view,
    groups: committee.groups,
    signers: signers.map(({ group, keys }) => ({ group, members: committee.members(group).length, keys: [...keys] })),
  };
}

function requireNetworkFile(home: string): void {
  if (!existsSync(join(home, 'network.json'))) {
    throw new AppError(
      'NETWORK_NOT_MADE',
      {
        what: 'The network file is missing. The creation of the network was interrupted, or its folder was removed.',
        consequence: 'Nothing was changed.',
        remedy: 'Create the network again. Finished steps are not repeated.',
      },
      { data: { home } },
    );
  }
}
