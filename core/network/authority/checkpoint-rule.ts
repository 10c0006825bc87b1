/**
 * Decides whether this authority (one company's key service) signs a network file with a new checkpoint, the block from which programs
 * verify the chain. The proposed checkpoint must match the chain that this authority has verified itself.
 * It is signed without the operator's approval, because it contains nothing that a person could judge.
 */
import { isDeepStrictEqual } from 'node:util';
import { say } from '../../base/sentence.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import type { AuthorityContext } from './context.ts';
import { changesOnly } from './file-change.ts';
import type { Ruling } from './signatures.ts';

type RuleContext = Pick<AuthorityContext, 'provider'> & { readonly followed: Pick<AuthorityContext['followed'], 'network' | 'text'> };

export async function ruleOnCheckpoint({ followed, provider: { follower } }: RuleContext, text: string): Promise<Ruling> {
  const { checkpoint } = readNetworkFile(text).network;
  if (checkpoint === undefined) return { kind: 'refuse', reason: say`the proposed network file lacks the checkpoint` };
  if (follower === null || !changesOnly(followed.text, text, { checkpoint }))
    return { kind: 'refuse', reason: say`the proposed network file may only change the checkpoint` };
  if (!isDeepStrictEqual(checkpoint, await follower.checkpoint()))
    return { kind: 'refuse', reason: say`on this authority's chain, the current validators did not begin at the proposed checkpoint` };
  return { kind: 'sign' };
}
