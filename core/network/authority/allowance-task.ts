/**
 * Even a free trade needs a few coins, so an authority (the service that admits members) sends a small allowance to each member's account
 * that has none. allowances.ts decides whom to pay. This file connects that logic to the chain, and runs it as a repeating background task.
 */

import { fallBackTo } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import { accountBalances } from '../../platform/chain/readers/account-balances.ts';
import { entityRoles } from '../../platform/rules/chain/chain-reader.ts';
import { Allowances } from './allowances.ts';
import type { AuthorityContext } from './context.ts';
import { grantedWei } from './pkg/granted-coins.ts';

const POLL_MS = 10_000;

export function addAllowances(context: AuthorityContext, index: ChainIndex): void {
  const { followed, provider, chain, keys, documents, outbox, clock, applications, scheduler } = context;
  // There are no allowances on an external chain. Its coins are real money, and an allowance would not cover a single fee.
  if (followed.network.chain.genesisHash === null) return;
  const { account } = keys;
  const allowances = new Allowances({
    account,
    documents,
    outbox,
    clock,
    position: () => followed.network.authorities?.members.findIndex((member) => member.account === account.address) ?? 0,
    async enrolled() {
      const indexed = await index.read((tables) => tables.items('entity').map(({ pseudonym }) => pseudonym));
      // If the network began with a single key service that was later split, the new registry took over the earlier members without
      // emitting events. The index lacks them, so add them from our own records.
      if (followed.network.contracts.earlierRecords === undefined) return indexed;
      const signed = applications.all().flatMap(({ enrolments }) => enrolments.map(({ enrolment }) => enrolment.pseudonym));
      return [...new Set([...indexed, ...signed])];
    },
    async isLiveMember(pseudonym) {
      const entity = await chain.entity(pseudonym);
      if (entity === null || entity.revoked || entity.expiry < clock.nowMs() / 1000) return false;
      return (entity.roles & (entityRoles.owner | entityRoles.consumer)) !== 0;
    },
    async awaitsStartingCoins(pseudonym) {
      const member = applications.byPseudonym(pseudonym);
      return member?.enrolments[0]?.enrolment.pseudonym === pseudonym && (await grantedWei(context, member)) !== '0';
    },
    balances: (accounts) => accountBalances(provider, followed.network, accounts),
    nonce: withChainErrors(() => provider.getTransactionCount(account.address)),
    blockHash: withChainErrors(async (number: number) => ((await provider.getBlock(number))?.hash ?? null) as Hex | null),
  });
  scheduler.repeat('allowance-not-sent', POLL_MS, (signal) =>
    // Ignore an unreachable chain here, because the network's health report already shows it.
    allowances.round(signal).catch(fallBackTo(undefined, 'CHAIN_UNREACHABLE')),
  );
}
