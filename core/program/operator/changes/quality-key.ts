/** Adds a development key for proofs of quality tests to a network that was founded without one (docs/spec/quality.md). */
import { join } from 'node:path';
import { isAppError } from '../../../base/app-error.ts';
import { fromHex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { openOperatorKeys } from '../../../network/company/operator-keys.ts';
import { publishCircuit } from '../../../network/founding/deployment.ts';
import { qualityKeyRefused } from '../../../platform/ceremony/errors.ts';
import { deployQualityKeys } from '../../../platform/chain/contracts/contract-deployment.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import { withProvider } from '../../../platform/network-file/home-provider.ts';
import { proxyClients } from '../../../platform/network-file/proxy-clients.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import { makeMissingCircuits } from '../../../platform/proving/circuit-artifacts.ts';
import type { Network, NetworkCircuit } from '../../../platform/rules/network/network-file.ts';
import { QUALITY_CIRCUIT, qualityKeyState } from '../../../platform/rules/network/quality-keys.ts';
import { type Content, changeNetworkFile } from './publishing.ts';

/**
 * Deploys the key's contracts, and publishes a network file that lists them. Does nothing if the network has a usable key. Safe to repeat.
 * @throws AppError `QUALITY_KEY_REFUSED`, `NETWORK_NOT_UPGRADED`, `AUTHORITIES_WAITING`, `CIRCUIT_*`, `CHAIN_*`
 */
export function addQualityKey(home: string, lock: DocumentLock, { signal, onProgress }: CallContext) {
  return changeNetworkFile(home, lock, async (known, operator) => {
    requireUpgraded(known);
    const { network } = known;
    const state = qualityKeyState(network);
    if (state === 'needs-ceremony')
      throw qualityKeyRefused(
        say`The keys of this network come from a ceremony, so the key for quality tests needs a ceremony too.`,
        say`Begin it with \`vouchsafe ceremony begin --quality\`, or in the app under \`Keys for proofs\`.`,
      );
    if (state !== 'missing') return null;

    await makeMissingCircuits([QUALITY_CIRCUIT], (_, fraction) => onProgress({ step: 'network-proving-keys', fraction }), signal);
    const circuit = await publishCircuit(QUALITY_CIRCUIT, join(home, 'artifacts'));
    await requireServed(network, circuit, signal);

    const build = async (content: Content): Promise<Content> => {
      onProgress({ step: 'quality-key', fraction: null });
      const deployerKey = fromHex((await openOperatorKeys(operator)).treasuryKey);
      const keys = await withProvider(home, network, (provider) =>
        deployQualityKeys({ provider, deployerKey, confirmations: network.chain.confirmations }, { circuit }),
      );
      return { ...content, quality: [keys] };
    };
    return { intent: JSON.stringify({ quality: circuit.provingKey }), build };
  });
}

/** Throws unless a storage node serves the proving key. The other storage nodes and the owners can get the key only from there. */
async function requireServed(network: Network, { provingKey }: NetworkCircuit, signal: AbortSignal): Promise<void> {
  const answers = await Promise.allSettled(
    proxyClients(network, network.proxies).map((proxy) => proxy.hasArtifact(provingKey.sha256, signal)),
  );
  for (const answer of answers) {
    if (answer.status === 'rejected' && !isAppError(answer.reason)) throw answer.reason;
    if (answer.status === 'fulfilled' && answer.value) return;
  }
  throw qualityKeyRefused(
    say`No running storage node of the network serves the files of this company, so owners could not download the key.`,
    say`Start the storage nodes of your company, and repeat this step. If your company runs none, ask a company that does to add the key.`,
  );
}
