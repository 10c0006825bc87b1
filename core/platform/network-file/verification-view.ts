/**
 * Summarises whether this program verifies the responses of the chain's nodes, and whether any node has given a false response.
 * The `status` command, the app and the metrics show this summary.
 */

import { listed, type Sentence, say } from '../../base/sentence.ts';
import type { ChainProvider } from '../chain/connection/ethers-provider.ts';
import { AgreeingProvider } from '../chain/external/agreeing-provider.ts';
import { forked } from '../chain/verified/failures.ts';
import type { TrustStatus } from '../chain/verified/follower.ts';
import { viewOfError } from '../hosting/link.ts';
import type { VerificationView } from '../operations/network.ts';
import type { ErrorView } from '../operations/shapes.ts';

interface Finding {
  readonly state: VerificationView['state'];
  readonly words: Sentence;
}

/** Returns the provider's current verification status, without contacting any node. */
export async function verificationOf(provider: ChainProvider): Promise<VerificationView> {
  const status = await provider.follower?.status();
  const agreeing = provider instanceof AgreeingProvider ? provider : undefined;
  const { state, words } = status === undefined ? ofExternalChain(agreeing?.agreement ?? 1, provider.nodeCount) : ofOwnChain(status);
  const liars = (status?.liars ?? agreeing?.dissenters() ?? []).map(({ url, atMs }) => ({ url, atMs }));
  liars.sort((left, right) => right.atMs - left.atMs);
  const summary = listed([words, ...describeLiars(liars)], ' ');
  return { state, liars, summary, anchor: status?.height ?? null, conflict: [...(status?.fork?.blocks ?? [])] };
}

/** The name, help text and value of each gauge. Members and services report the same ones. */
export const verificationGauges: readonly [`chain_${string}`, string, (view: VerificationView) => number][] = [
  ['chain_verified', "1 if no single node's answer is trusted.", ({ state }) => Number(state !== 'unverified')],
  ['chain_lying_nodes', 'Nodes that gave a false answer in the last 24 hours.', ({ liars }) => liars.length],
  ['chain_stopped', '1 if blocks conflict, or if the nodes lack verified blocks.', (view) => Number(hasStopped(view))],
];

export function hasStopped({ state }: VerificationView): boolean {
  return state === 'forked' || state === 'ahead';
}

/**
 * Returns the error to show if validators have signed conflicting blocks (a fork), or null.
 * Unlike an outage, a fork does not end by itself.
 */
export async function forkErrorOf({ follower }: ChainProvider): Promise<ErrorView | null> {
  const fork = (await follower?.status())?.fork;
  return fork ? viewOfError(forked(fork)) : null;
}

function ofOwnChain({ fork, isAheadOfNodes }: TrustStatus): Finding {
  if (fork !== null)
    return {
      state: 'forked',
      words: say`Vouchsafe has stopped using the network, because its validators signed conflicting blocks. Tell the operator.`,
    };
  if (isAheadOfNodes)
    return {
      state: 'ahead',
      words: say`The nodes lack blocks that were verified earlier. Ask the operator whether the network was restored.`,
    };
  return { state: 'verified', words: say`The network's answers are verified.` };
}

function ofExternalChain(agreement: number, nodes: number): Finding {
  if (agreement > 1) return { state: 'agreed', words: say`An answer counts only if ${agreement} of ${nodes} nodes give it.` };
  return { state: 'unverified', words: say`The network's answers are not verified. They come from a single node of an external chain.` };
}

function describeLiars([latest, ...others]: VerificationView['liars']): Sentence[] {
  if (latest === undefined) return [];
  if (others.length === 0) return [say`The node at ${latest.url} gave a false answer, which was ignored.`];
  return [say`The node at ${latest.url} and ${others.length} more gave false answers, which were ignored.`];
}
