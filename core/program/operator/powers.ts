/**
 * Sends the privileged transactions of a network's operator: payments from the treasury, revocations of members' accounts (pseudonyms), and
 * changes of the validators. How they are sent depends on the *hand-over*, in which the network's creator passes control to the
 * *authorities*, the key services of the companies that run the network. Before the hand-over, they are transactions of the operator's
 * account. Afterwards they are proposals, and the methods throw `AUTHORITIES_WAITING` until a majority of the authorities has approved.
 */

import { Transaction, Wallet } from 'ethers';
import { afterEffect, isAppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { encodeMembershipOrder, type MembershipOrder } from '../../ledger/system-transactions.ts';
import { Majority, openMajority } from '../../network/company/majority.ts';
import { transferControlToAuthorities } from '../../network/founding/hand-over.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { orderEffect, paymentEffect, revocationEffect } from '../../platform/chain/contracts/call-effects.ts';
import { encodeCall } from '../../platform/chain/contracts/contract-calls.ts';
import { isRevokedIn } from '../../platform/chain/readers/revocation-check.ts';
import { EthersTransactionSender, sendAndWait, signWith } from '../../platform/chain/transactions/ethers-transaction-sender.ts';
import { sendOrder } from '../../platform/chain/validators/membership-orders.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import type { PkgClient } from '../../platform/clients/pkg.ts';
import { callSchema } from '../../platform/rules/authorities/calls.ts';
import { type Documents, documentFamily, hasDocument } from '../../platform/rules/documents/documents.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { hasTransfer, paymentName, recordTransfer, resumeTransfer, sendTransfer, type TransferPorts } from './transfers.ts';

const paymentDocument = documentFamily('payment-', callSchema);

const unfinishedPayment = {
  consequence: say`The payment may have been made, or may still be made.`,
  nextStep: say`To finish this payment, send the same amount to the same account again. That does not pay twice.`,
};
const proposedPayment = {
  consequence: say`The proposal is saved, and the coins are sent automatically once it is approved.`,
  nextStep: say`Do not send the coins again, because that could propose a second payment.`,
};

interface PowersParts {
  readonly provider: ChainProvider;
  readonly network: Network;
  readonly treasuryKey: Hex;
  readonly authority: AuthorityOperatorClient;
  readonly pkg: PkgClient;
  readonly documents: Documents;
}

export class OperatorPowers {
  readonly transfers: TransferPorts;
  readonly #wallet: Wallet;
  /** Runs the transactions of the operator's account one at a time, because concurrent transactions would get the same nonce. */
  readonly mutex = createQueue();
  readonly #parts: PowersParts;

  constructor(parts: PowersParts) {
    this.#parts = parts;
    const { provider, network, treasuryKey, documents } = parts;
    const sender = new EthersTransactionSender(provider, network.contracts, network.chain.confirmations);
    this.#wallet = new Wallet(treasuryKey, provider);
    this.transfers = {
      documents,
      sign: (to, value) => signWith(this.#wallet, { to, value }),
      async deliver(transfer, signal, store) {
        const fate = await sender.deliver(transfer, signal, { privateKey: fromHex(treasuryKey), store });
        if (fate.kind === 'final') await recordTransfer(documents, Transaction.from(transfer.raw).to as Hex, fate.transaction.hash);
        return fate;
      },
    };
  }

  /**
   * Returns the object that sends proposals to the authorities, or null before the hand-over.
   * Call this function inside {@link mutex}, because it may send transactions to finish a hand-over.
   */
  readonly majority = async (): Promise<Majority | null> => {
    const { provider, network, treasuryKey, authority } = this.#parts;
    const majority = await openMajority(provider, network, authority);
    if (majority !== null) await transferControlToAuthorities(provider, treasuryKey, network);
    return majority;
  };

  /** Pays `wei` from the treasury. If an identical payment was interrupted, finishes that payment instead, and sets `isResumed`. */
  pay(account: Hex, wei: bigint): Promise<{ readonly isResumed: boolean }> {
    const { documents } = this.#parts;
    const proposal = paymentDocument(paymentName(account, wei));
    return this.mutex(async () => {
      try {
        if (await resumeTransfer(this.transfers, account, wei)) return { isResumed: true };
        const majority = await this.majority();
        if (majority !== null) return await majority.makeOnce(paymentEffect(account, wei), documents, proposal);
        await sendTransfer(this.transfers, account, wei);
        return { isResumed: false };
      } catch (error) {
        const isUnfinished = (await hasTransfer(documents, account, wei)) || (await hasDocument(documents, proposal));
        if (isUnfinished) throw afterEffect(error, unfinishedPayment);
        throw isAppError(error, 'AUTHORITIES_WAITING') ? afterEffect(error, proposedPayment) : error;
      }
    });
  }

  /** Sends a change of the list of validators to the chain. */
  order(order: MembershipOrder): Promise<void> {
    return this.mutex(async () => {
      const majority = await this.majority();
      const data = encodeMembershipOrder(order);
      if (majority === null) await sendOrder(this.#parts.provider, this.#parts.treasuryKey, data);
      else await majority.make(orderEffect(majority.contract, toHex(data)));
    });
  }

  /** Revokes a member's pseudonyms on the chain. The operator must first revoke the member at the operator's own authority. */
  async revoke(applicationId: Hex): Promise<void> {
    const { provider, network, authority, pkg } = this.#parts;
    const registry = network.contracts.entityRegistry;
    const majority = await openMajority(provider, network, authority);
    if (majority === null) {
      for (const { pseudonym, signature } of await pkg.revocations(authority.signer)) {
        const data = encodeCall('entityRegistry', 'revoke(address,bytes)', [pseudonym, signature]);
        const send = () => sendAndWait(provider, this.#wallet, { to: registry, data }, network.chain.confirmations);
        if (!(await isRevokedIn(provider, registry, pseudonym))) await this.mutex(send);
      }
      return;
    }
    for (const pseudonym of (await pkg.pseudonyms(authority.signer))[applicationId] ?? []) await this.revokePseudonym(pseudonym);
  }

  /**
   * Revokes one pseudonym (a member's account), even if our authority does not know its member.
   * If the network has only one authority, its signature counts as the majority.
   */
  async revokePseudonym(pseudonym: Hex): Promise<void> {
    const { provider, network, authority } = this.#parts;
    const registry = network.contracts.entityRegistry;
    const isRevoked = () => isRevokedIn(provider, registry, pseudonym);
    try {
      if (!(await isRevoked())) await new Majority(provider, network, authority).make(revocationEffect(registry, pseudonym));
    } catch (error) {
      // Another authority may have revoked the pseudonym first.
      if (!(await isRevoked())) throw error;
    }
  }
}
