/**
 * Pays the starting coins, the initial balance that the operator grants when approving a member.
 * The coins come from the network's treasury, and are sent once the member has enrolled an account, which may be days after the approval.
 * If the *authorities* (the companies' key services) control the treasury, the operator's own authority arranges the payment instead.
 * Invariant: a signed transfer is stored before it is sent, so a crash never causes a double payment.
 */

import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import type { TaskQueue } from '../../base/task-queue.ts';
import type { Majority } from '../../network/company/majority.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { callSchema } from '../../platform/rules/authorities/calls.ts';
import type { SignedTransaction } from '../../platform/rules/chain/chain.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { ApplicationState } from '../../platform/rules/messages/pkg-messages.ts';
import { poll, retry } from '../../platform/system/polling.ts';
import { type TransferPorts, transferSchema } from './transfers.ts';

const POLL_MS = 1000;
const transientCodes: readonly ErrorCode[] = ['SERVICE_UNREACHABLE', 'SERVICE_BUSY', 'PROGRAM_OUTDATED', 'SERVICE_OUTDATED'];

const promiseSchema = z.strictObject({
  version: z.literal(1),
  wei: z.string().regex(/^\d+$/),
  transfer: transferSchema.nullable(),
  /** A stored promise may hold a call that was proposed to the authorities. Such a call is still completed. */
  call: callSchema.optional(),
  isSent: z.boolean(),
});
const promiseDocument = documentFamily('starting-coins-', promiseSchema);

interface StartingCoinsPorts extends TransferPorts {
  readonly authority: Pick<AuthorityOperatorClient, 'grantStartingCoins' | 'announceStartingCoins'>;
  /** Whether the authorities hold the treasury, instead of the operator's own account. */
  readonly isShared: boolean;
  /** The queue of all transactions of the treasury. */
  readonly mutex: TaskQueue;
  /**
   * Returns the object that sends proposals to the authorities.
   * Returns null while the treasury's coins are still in the operator's own account.
   */
  majority(): Promise<Pick<Majority, 'approve'> | null>;
  members(): Promise<readonly { readonly applicationId: Hex; readonly state: ApplicationState; readonly addresses: readonly Hex[] }[]>;
}

export class StartingCoins {
  readonly #ports: StartingCoinsPorts;

  constructor(ports: StartingCoinsPorts) {
    this.#ports = ports;
  }

  /**
   * Stores the amount to pay to a member. Call this method before approving the member.
   * Does nothing if a signed transfer or a proposed call for this member already exists. Returns the amount that applies.
   */
  async promise(applicationId: Hex, wei: bigint): Promise<bigint> {
    const { documents, authority, isShared } = this.#ports;
    const document = promiseDocument(applicationId);
    const known = await documents.load(document);
    if (known?.transfer || known?.call) return BigInt(known.wei);
    if (isShared) {
      if (known !== undefined) await documents.remove(document);
      return authority.grantStartingCoins(applicationId, wei);
    }
    await documents.save(document, { version: 1, wei: String(wei), transfer: null, isSent: wei === 0n });
    await authority.announceStartingCoins(applicationId, wei);
    return wei;
  }

  /** Whether the member's coins wait for a later call of {@link send}. */
  async isUnsent(applicationId: Hex): Promise<boolean> {
    return (await this.#ports.documents.load(promiseDocument(applicationId)))?.isSent === false;
  }

  /** Returns the hash of the transfer that has paid the member's starting coins, if the operator's own account has paid them. */
  async sentTransfer(applicationId: Hex): Promise<Hex | undefined> {
    const promised = await this.#ports.documents.load(promiseDocument(applicationId));
    return promised?.isSent ? promised.transfer?.hash : undefined;
  }

  /**
   * Waits until one of these members enrols or loses its approval, and returns that member's id.
   * The wait continues if the key service restarts. It reads no documents, so the operator's store may be closed meanwhile.
   */
  awaitEnrolment(applicationIds: readonly Hex[], signal: AbortSignal): Promise<Hex> {
    const pollOptions = { everyMs: POLL_MS, signal };
    return poll(async () => {
      const members = await retry(this.#ports.members, (error) => isAppError(error) && transientCodes.includes(error.code), pollOptions);
      const awaited = members.filter(({ state, addresses }) => state === 'approved' && addresses.length === 0);
      return applicationIds.find((id) => !awaited.some(({ applicationId }) => applicationId === id));
    }, pollOptions);
  }

  /** Pays each approved member who has enrolled. Returns how many were paid. @throws AppError `CHAIN_*`, `SERVICE_*` */
  async send(signal: AbortSignal): Promise<number> {
    const { members, mutex } = this.#ports;
    let paid = 0;
    for (const { applicationId, state, addresses } of await members()) {
      const [address] = addresses;
      if (state === 'approved' && address !== undefined && (await mutex(() => this.#pay(applicationId, address, signal)))) paid++;
    }
    return paid;
  }

  async #pay(applicationId: Hex, address: Hex, signal: AbortSignal): Promise<boolean> {
    const { documents, sign, deliver, authority } = this.#ports;
    const document = promiseDocument(applicationId);
    const promised = await documents.load(document);
    if (promised === undefined || promised.isSent) return false;
    const majority = promised.transfer === null ? await this.#ports.majority() : null;
    if (majority !== null) {
      if (promised.call === undefined) await authority.grantStartingCoins(applicationId, BigInt(promised.wei));
      const isSent = promised.call === undefined || (await majority.approve(promised.call, signal));
      await documents.save(document, { ...promised, isSent });
      return isSent;
    }
    const transfer = promised.transfer ?? (await sign(address, BigInt(promised.wei)));
    const store = (version: SignedTransaction) => documents.save(document, { ...promised, transfer: version });
    await store(transfer);
    const isSent = (await deliver(transfer, signal, store)).kind === 'final';
    await documents.save(document, { ...promised, transfer: isSent ? transfer : null, isSent });
    // If the transfer comes from an earlier run and has now failed, sign a new transfer and try again.
    // After a crash, another transaction may have used the nonce of the stored transfer.
    return isSent || (promised.transfer !== null && this.#pay(applicationId, address, signal));
  }
}
