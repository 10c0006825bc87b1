/** Runs an operator's program and its background work. The service can start before the network exists, and then creates it. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { loopbackHosts } from '../../../core/adapters/http/server/http-service.ts';
import { AppError } from '../../../core/base/app-error.ts';
import { english, type Sentence, say } from '../../../core/base/sentence.ts';
import { type OperatorOperation, operatorOperations } from '../../../core/operations/operator.ts';
import type { ProgressView } from '../../../core/operations/shapes.ts';
import { path } from '../../../core/operations/shapes.ts';
import { createAuthorityHome } from '../../../core/services/authority/home.ts';
import { setOwnNode } from '../../../core/services/authority/own-node.ts';
import type { CallContext } from '../../../core/services/hosting/link.ts';
import { smallestGroups } from '../../../core/services/network/folders.ts';
import { companyNetwork, networkIn } from '../../../core/services/network/renewal.ts';
import { completeChange } from '../../../core/services/operator/changes/authorities.ts';
import { upgradeNetwork } from '../../../core/services/operator/changes/upgrade.ts';
import { createNetwork, ownChainId } from '../../../core/services/operator/founding/creation.ts';
import { openOperatorProgram } from '../../../core/services/operator/program.ts';
import { ServiceScheduler } from '../../../core/services/scheduler/service-scheduler.ts';
import { contract, type RequestOf } from '../../ipc-contract.ts';
import { serviceLog } from '../service-log.ts';
import type { StartedService, Surroundings } from '../service-process.ts';
import { nodeHandlers } from './node-handlers.ts';

/** If the proving keys must be created before the network, their creation fills this fraction of the progress bar. */
const provingKeysPart = 0.7;
const RETRY_MS = 15_000;

const configSchema = z.strictObject({ home: z.string().min(1).max(4096), key: z.instanceof(Uint8Array) });
/**
 * The window refers to the TLS files by tokens (random ids).
 * The main process replaces the tokens with paths before it forwards the request.
 */
const createSchema = contract['ownNetwork.create'].request.extend({
  tls: z.strictObject({ certificate: path, privateKey: path }).exactOptional(),
});

export async function startOperator(config: unknown, surroundings: Surroundings): Promise<StartedService> {
  const { main, peer, log } = surroundings;
  const { home, key } = configSchema.parse(config);
  const lock = { key };
  const networkHere = async () => {
    requireNetworkFile(home);
    return (await companyNetwork(home)).network;
  };
  const scheduler = new ServiceScheduler(serviceLog(surroundings, false));
  const { signal } = scheduler;
  const { handlers, operator } = openOperatorProgram({ home, lock, signal, peer, network: networkHere });
  const changed = () => main.notify('data.changed', { topics: ['operator'] });
  // The windows reload after every action, because a failed one may have left a proposal.
  const notifying = (name: OperatorOperation) => (request: never, context: CallContext) =>
    handlers[name](request, context).finally(operatorOperations[name].kind === 'action' ? changed : undefined);
  let followedSerial = 1;

  return {
    handlers: {
      ...Object.fromEntries(Object.keys(handlers).map((name) => [name, notifying(name as OperatorOperation)])),
      ...nodeHandlers({ home, lock, signal }, (work) => operator.whileClosed(work).finally(changed)),
      create: (value: unknown, context: CallContext) => create(home, key, log, value, context),
      upgrade: async (): Promise<{ readonly proxies: number }> => {
        const onStep = (step: Sentence) => log(`made: ${english(step)}`);
        const { proxies } = await operator.whileClosed(() => upgradeNetwork({ home, lock, onStep, onProvingKeys: log }));
        return { proxies: proxies.length };
      },
      createAuthority: async ({ name, host, port }: RequestOf<'ownNetwork.createAuthority'>) => {
        await createAuthorityHome({ home, lock, name, port, reach: loopbackHosts.includes(host) ? undefined : { host } });
      },
      setNode: ({ url }: Pick<RequestOf<'ownNetwork.setNode'>, 'url'>) => setOwnNode(home, url).finally(changed),
      // The main process calls these two after a start or an unlock, and after a new network file or an enrolment.
      followNetwork: retried(scheduler, 'network-not-followed', async () => {
        const { serial } = (await networkIn(join(home, 'pkg'))).network;
        if (serial === followedSerial) return;
        await operator.whileClosed(() => completeChange(home, lock, signal));
        followedSerial = serial;
        changed();
      }),
      sendStartingCoins: retried(scheduler, 'starting-coins-not-sent', async () => {
        if ((await operator.use(({ startingCoins }) => startingCoins.send(signal))) > 0) changed();
      }),
    },
    async stop() {
      await Promise.all([scheduler.close(), operator.close()]);
    },
  };
}

/** Returns a handler that starts `work` in the background, where it is retried until it succeeds. */
function retried(scheduler: ServiceScheduler, name: string, work: () => Promise<void>): () => Promise<void> {
  const task = scheduler.repeat(name, RETRY_MS, () => work().then(() => null));
  return () => task.start().mutex.idle();
}

/** Creates the network, or resumes an interrupted creation. */
async function create(home: string, key: Uint8Array, log: Surroundings['log'], value: unknown, { signal, onProgress }: CallContext) {
  const { name, proxies, threshold, host, tls, founding } = createSchema.parse(value);
  let stage: ProgressView = { step: 'network-keys', fraction: 0 };
  let begun = 0;
  const reportProgress = (next: ProgressView) => {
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
  return { name, development: network.development, groups: [...smallestGroups], proxies, threshold };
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
