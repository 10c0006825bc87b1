/** Checks a proposed payment from the treasury, and describes it for the operator. */
import { asking } from '../../adapters/chain/contract-events.ts';
import type { Hex } from '../../base/bytes.ts';
import { formatCoins } from '../../base/coins.ts';
import { listed, type Sentence, say } from '../../base/sentence.ts';
import { STARTING_COINS_UNTIL } from '../../sharing/authorities/approvals.ts';
import { addressOf } from '../../sharing/chain.ts';
import type { AuthorityContext } from './context.ts';
import type { StartingPayments } from './pkg/starting-payments.ts';
import type { CallPolicy } from './signatures.ts';

export function paymentPolicy(context: AuthorityContext, starting: StartingPayments): CallPolicy {
  const { followed, provider, applications } = context;
  const treasuryWei = asking(() => provider.getBalance(addressOf(followed.network.contracts, 'authorities')));
  return {
    async rule({ target, value, data, until }) {
      if (data !== '0x') return null;
      const isStarting = until === STARTING_COINS_UNTIL;
      if (isStarting && (await starting.isPaid(target)))
        return { kind: 'refuse', reason: say`the member has already received starting coins` };
      if (BigInt(value) > (await treasuryWei())) return { kind: 'refuse', reason: say`the treasury does not hold enough coins` };
      const coins = formatCoins(BigInt(value));
      const owner = ownerOf(context, target);
      const recipient = owner ?? say`the account ${target}`;
      const words = [
        coins === '1' ? say`Pay 1 coin from the treasury to ${recipient}.` : say`Pay ${coins} coins from the treasury to ${recipient}.`,
      ];
      if (owner === undefined) words.push(say`Your authority has no record of its owner.`);
      if (isStarting)
        words.push(
          say`The payment is proposed as starting coins.`,
          say`Your approval never expires. If you also approve another payment to this member, both can be paid.`,
        );
      return { kind: 'ask', words: listed(words, ' '), member: applications.byPseudonym(target)?.name };
    },
  };
}

function ownerOf({ followed: { network }, applications }: AuthorityContext, account: Hex): Sentence | undefined {
  const company = network.authorities?.members.find((card) => card.account === account);
  if (company !== undefined) return say`the authority of ${company.name} (${account})`;
  const member = applications.byPseudonym(account);
  if (member !== undefined) return say`the member ${member.name} (${account})`;
  const proxy = network.markets.flatMap(({ proxies }) => proxies).findLast((node) => node.account === account);
  return proxy && say`the storage node at ${new URL(proxy.url).host} (${account})`;
}
