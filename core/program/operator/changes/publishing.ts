/**
 * Publishes the next version of the network file, the signed list of a network's services and contracts. At first, the operator's signature
 * is enough. Once the operator has handed control over to the authorities (the companies' key services), a majority of them must approve
 * the file by recording its hash on the chain.
 * Invariant: this module saves a draft of the file in the operator's encrypted store before any service sees the file.
 * A retry therefore publishes the same file, and does not deploy the contracts again.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { fromHex, type Hex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { addressOfPrivateKey } from '../../../crypto/key-derivation.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { fundedWeiMin } from '../../../ledger/limits.ts';
import { openMajority } from '../../../network/company/majority.ts';
import { isNode } from '../../../network/company/node-folder.ts';
import { inOperatorHome, openOperatorKeys } from '../../../network/company/operator-keys.ts';
import { ownAuthority } from '../../../network/company/own-authority.ts';
import { rawContent } from '../../../network/rules/changes/list.ts';
import type { ChainProvider } from '../../../platform/chain/connection/ethers-provider.ts';
import { nameEffect } from '../../../platform/chain/contracts/call-effects.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { homeDocuments } from '../../../platform/home/home-documents.ts';
import type { HomeStore } from '../../../platform/home/home-store.ts';
import { networkFolders } from '../../../platform/network-file/folders.ts';
import { withProvider } from '../../../platform/network-file/home-provider.ts';
import { type HeldNetwork, renewedNetwork } from '../../../platform/network-file/renewal.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import {
  type Network,
  type NetworkContent,
  networkFileHash,
  readNetworkFile,
  signNetworkFile,
} from '../../../platform/rules/network/network-file.ts';
import { firstProxies } from '../../../platform/rules/network/network-proxies.ts';
import { signSplit } from '../../../platform/rules/network/network-succession.ts';
import { writeFileAtomically } from '../../../platform/system/atomic-file.ts';

const draftSchema = z.strictObject({ version: z.literal(1), previous: hexOfLength(32), intent: z.string(), text: z.string() });
const draftDocument = singleDocument('network-draft', draftSchema);

export type Content = Extract<NetworkContent, { version: 2 }>;

interface Publication {
  /** The folder of the network or company. */
  readonly home: string;
  readonly operator: HomeStore;
  /** The current network file, from `renewedNetwork`. */
  readonly known: HeldNetwork;
  /** Identifies the change. A repeated call with the same `intent` reuses the stored draft of the network file. */
  readonly intent: string;
  /** Deploys the new contracts with the operator's account, and returns the changed content of the network file. */
  build(content: Content): Promise<Content>;
  /** True if `build` deploys nothing. The operator's account then needs no coins. */
  readonly isFree?: boolean;
  readonly signal?: AbortSignal | undefined;
}

type ChangePlan = (known: HeldNetwork, operator: HomeStore) => Promise<Pick<Publication, 'intent' | 'build' | 'isFree'> | null>;

/** Publishes the change that `plan` returns. If that is null, only distributes the present file. Safe to repeat. */
export function changeNetworkFile(home: string, lock: DocumentLock, plan: ChangePlan) {
  return inOperatorHome(home, lock, async (operator) => {
    // Update the network file first, because a folder restored from a backup may have an older file than the services.
    const known = await renewedNetwork(home);
    const change = await plan(known, operator);
    if (change === null) return { network: await distributeNetworkFile(home, known.text), isNew: false };
    return { network: await publishNetworkFile({ home, operator, known, ...change }), isNew: true };
  });
}

/**
 * Publishes the next network file and returns the network that it describes. Safe to repeat.
 * @throws AppError `AUTHORITIES_WAITING`, `CALL_REFUSED`, `CHAIN_*`
 */
export async function publishNetworkFile(publication: Publication): Promise<Network> {
  const { home, operator, known, intent, signal } = publication;
  const keys = await openOperatorKeys(operator);
  const documents = homeDocuments(operator);
  return withProvider(home, known.network, async (provider) => {
    const majority = await openMajority(provider, known.network, await ownAuthority(home, keys.decisionKey));
    const previous = networkFileHash(known.text);
    let draft = await documents.load(draftDocument);
    if (draft?.previous !== previous || draft.intent !== intent) {
      const deployer = addressOfPrivateKey(fromHex(keys.treasuryKey));
      if (majority !== null && !publication.isFree) await requireFees(provider, deployer);
      draft = { version: 1, previous, intent, text: await buildFile(publication, fromHex(keys.networkKey)) };
      await documents.save(draftDocument, draft);
    }
    await majority?.make(nameEffect(majority.contract, previous, networkFileHash(draft.text)), draft.text, signal);
    return distributeNetworkFile(home, draft.text);
  });
}

export function withMarket(content: Content, market: Content['contracts']['markets'][number]): Content {
  return { ...content, contracts: { ...content.contracts, markets: [...content.contracts.markets, market] } };
}

/** Writes the current network file to the folder `home`, and to the subfolders of its key service (`pkg`) and storage nodes (proxies). */
export async function distributeNetworkFile(home: string, text: string): Promise<Network> {
  const { network } = readNetworkFile(text);
  const { pkg, proxies } = networkFolders(home, { proxies: firstProxies(network).proxies.length, groups: [] });
  // A company that runs its services together, as a *node*, may have a spare storage node that the network does not use.
  // A network file in its folder would start that storage node, so skip the storage nodes in this case.
  for (const folder of [home, ...(isNode(home) ? [] : proxies), pkg].filter(existsSync))
    await writeFileAtomically(join(folder, 'network.json'), utf8(text));
  return network;
}

async function buildFile({ known, build }: Publication, networkKey: Uint8Array): Promise<string> {
  const present = rawContent(known.text);
  assert(present.version === 2, 'the network file must have version 2');
  const next = { ...(await build(present)), serial: present.serial + 1 };
  if (next.earlier !== undefined && present.earlier === undefined)
    next.earlier = { ...next.earlier, signature: signSplit(next, networkKey) };
  return signNetworkFile(next, networkKey);
}

async function requireFees(provider: ChainProvider, account: Hex): Promise<void> {
  if ((await withChainErrors(() => provider.getBalance(account))()) >= fundedWeiMin) return;
  throw new AppError(
    'CHAIN_INSUFFICIENT_FUNDS',
    {
      what: say`Your operator account ${account} needs coins to deploy contracts.`,
      consequence: 'Nothing was changed.',
      remedy: 'Send one coin to this account, for example with `vouchsafe network fund`. Then repeat the step.',
    },
    { data: { account } },
  );
}
