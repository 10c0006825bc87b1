/** Handles the app's calls that create or change a node. The commands of `vouchsafe node` call the same functions. */
import { loopbackHosts } from '../../../core/adapters/http/server/http-service.ts';
import type { DocumentLock } from '../../../core/crypto/sealed-document.ts';
import type { CallContext } from '../../../core/services/hosting/link.ts';
import { createNode } from '../../../core/services/node/creation.ts';
import { proposeFounding } from '../../../core/services/node/founding.ts';
import { proposeMove, proposePlan } from '../../../core/services/node/plans.ts';
import type { RequestOf } from '../../ipc-contract.ts';

export type NewNode = Omit<Parameters<typeof createNode>[0], 'home' | 'lock'>;
/** Runs `work` while nothing else uses the operator's home. */
type Exclusively = <Result>(work: () => Promise<Result>) => Promise<Result>;

export function nodeHandlers(own: { home: string; lock: DocumentLock; signal: AbortSignal }, exclusively: Exclusively) {
  return {
    createNode: async (node: NewNode) => {
      const host = loopbackHosts.includes(node.host ?? '') ? undefined : node.host;
      await exclusively(() => createNode({ ...node, ...own, host }));
    },
    'ownNetwork.found': async ({ name, addresses }: RequestOf<'ownNetwork.found'>, { signal, onProgress }: CallContext) => {
      const onProvingKeys = (_: string, fraction: number) => onProgress({ step: 'network-proving-keys', fraction });
      await exclusively(() => proposeFounding({ ...own, name, addresses, signal, onProvingKeys }));
      return {};
    },
    'ownNetwork.changeNodes': async (change: RequestOf<'ownNetwork.changeNodes'>) => ({
      isProposed: (await exclusively(() => proposePlan({ ...change, ...own }))) !== null,
    }),
    'ownNetwork.move': async (move: RequestOf<'ownNetwork.move'>) => ({
      isProposed: (await exclusively(() => proposeMove({ ...move, ...own }))) !== null,
    }),
  };
}
