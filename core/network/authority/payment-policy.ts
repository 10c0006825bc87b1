/**
 * A payment from the treasury, the network's store of coins, needs the signatures of a majority of the companies' authorities.
 * This policy checks a proposed payment, and describes it for the operator to approve.
 * Starting coins, which a new member receives once, follow extra rules (see `StartingSignatures`).
 */

import type { Hex } from '../../base/bytes.ts';
import { formatCoins } from '../../base/coins.ts';
import { listed, type Sentence, say } from '../../base/sentence.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import { paysStartingCoins } from '../../platform/rules/authorities/approvals.ts';
import { addressOf } from '../../platform/rules/chain/chain.ts';
import type { AuthorityContext } from './context.ts';
import type { CallPolicy } from './signatures.ts';
import type { StartingSignatures } from './starting-signatures.ts';

export function paymentPolicy(context: AuthorityContext, starting: StartingSignatures): CallPolicy {
  const { followed, provider, applications } = context;
  const treasuryWei = withChainErrors(() => provider.getBalance(addressOf(followed.network.contracts, 'authorities')));
  return {
    beforeSigning: (call) => starting.reserve(call),
    async rule(call) {
      const { target, value, data } = call;
      if (data !== '0x') return null;
      const isStartingCoins = await starting.covers(call);
      const reason = await starting.refusal(call);
      if (isStartingCoins && reason !== null) return { kind: 'refuse', reason };
      if (BigInt(value) > (await treasuryWei())) return { kind: 'refuse', reason: say`the treasury does not hold enough coins` };
      const coins = formatCoins(BigInt(value));
      const owner = describeAccountOwner(context, target);
      const member = applications.byPseudonym(target)?.name;
      const recipient = owner ?? say`the account ${target}`;
      const sentences = [
        coins === '1' ? say`Pay 1 coin from the treasury to ${recipient}.` : say`Pay ${coins} coins from the treasury to ${recipient}.`,
      ];
      if (owner === undefined) sentences.push(say`Your authority has no record of its owner.`);
      if (isStartingCoins && member === undefined)
        sentences.push(
          say`These are starting coins. Your authority cannot tell whether the member has already received some in another account.`,
        );
      else if (isStartingCoins)
        sentences.push(
          say`These are starting coins. Your authority signs them once for each member, after a majority has approved the amount.`,
        );
      else if (reason !== null) sentences.push(say`The member gets this in addition to its starting coins.`);
      if (paysStartingCoins(call)) sentences.push(say`That signature never expires.`);
      return { kind: 'ask', words: listed(sentences, ' '), member, isStartingCoins };
    },
  };
}

function describeAccountOwner({ followed: { network }, applications }: AuthorityContext, account: Hex): Sentence | undefined {
  const company = network.authorities?.members.find((card) => card.account === account);
  if (company !== undefined) return say`the authority of ${company.name} (${account})`;
  const member = applications.byPseudonym(account);
  if (member !== undefined) return say`the member ${member.name} (${account})`;
  const proxy = network.markets.flatMap(({ proxies }) => proxies).findLast((node) => node.account === account);
  return proxy && say`the storage node at ${new URL(proxy.url).host} (${account})`;
}
