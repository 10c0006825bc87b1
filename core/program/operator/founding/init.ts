/**
 * Handles the operation `ownNetwork.init`, with which an operator creates a network or resumes an interrupted creation. creation.ts does
 * the work, and this module reports its progress to the app or the command line.
 */

import { AppError } from '../../../base/app-error.ts';
import { loopbackHosts } from '../../../base/hosts.ts';
import { english, say } from '../../../base/sentence.ts';
import type { OperatorRequest } from '../../../network/operations/operator.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import { smallestGroups } from '../../../platform/network-file/folders.ts';
import type { ProgressView } from '../../../platform/operations/shapes.ts';
import { createNetwork, type NetworkPlan, ownChainId } from './creation.ts';

/** If the proving keys must be created before the network, their creation fills this fraction of the progress bar. */
const provingKeysPart = 0.7;

type InitOptions = OperatorRequest<'ownNetwork.init'> & Pick<NetworkPlan, 'home' | 'lock' | 'sharedPeers'>;

export async function initNetwork(order: InitOptions, log: (line: string) => void, { signal, onProgress }: CallContext) {
  const { host, tls, founding, externalChain, open, groups = smallestGroups, ...plan } = order;
  if (!open) requireNoStrangers(order);
  let stage: ProgressView = { step: 'network-keys', fraction: 0 };
  let begun = 0;
  const reportProgress = (next: ProgressView) => {
    signal.throwIfAborted();
    stage = next;
    onProgress(stage);
  };
  const onWaiting = (names: readonly string[], code: string) => {
    log(`Waiting for the approval of ${names.join(', ')}. Tell their operators the code ${code}, for example by phone.`);
    const detail = say`These companies have not approved yet: ${names.join(', ')}. Tell them this code by phone: ${code}.`;
    onProgress({ ...stage, step: 'network-founders', detail });
  };
  const { name, development } = await createNetwork({
    firstPort: 0,
    withQualityKey: process.env.VOUCHSAFE_QUALITY_KEY !== 'off',
    ...plan,
    groups,
    chainId: plan.chainId ?? (await ownChainId(plan.home)),
    ...(externalChain && { externalChain: { ...externalChain, confirmations: externalChain.confirmations ?? 'finalized' } }),
    ...(founding && { founding: { ...founding, onWaiting } }),
    ...(host === undefined ? {} : { reach: { host, ...(tls && { tls }) } }),
    signal,
    onStage: (step, fraction) => reportProgress({ step: `network-${step}`, fraction: begun + (1 - begun) * fraction }),
    onProvingKeys: (text, fraction) => {
      log(text);
      begun = provingKeysPart * fraction;
      reportProgress({ step: 'network-proving-keys', fraction: begun });
    },
    onStep: (detail) => {
      log(`made: ${english(detail)}`);
      reportProgress({ ...stage, detail });
    },
  });
  return { name, development, groups, proxies: plan.proxies, threshold: plan.threshold };
}

/** A network without nodes cannot be closed, so everybody who reaches its chain can read it. Throws unless only this computer does. */
function requireNoStrangers({ host, externalChain }: InitOptions): void {
  const isChainLocal = externalChain === undefined || loopbackHosts.includes(URL.parse(externalChain.rpcUrl)?.hostname ?? '');
  if (host === undefined && isChainLocal) return;
  throw new AppError('NETWORK_PLAN_INVALID', {
    what: 'This kind of network cannot be closed to strangers. Anybody who reaches its chain could see all trades.',
    consequence: 'Nothing was created.',
    remedy: 'Create a closed network with `vouchsafe node up --found`. If strangers may see the trades, add `--open` instead.',
  });
}
