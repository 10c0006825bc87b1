/**
 * HTTP clients for an authority, the service with which one of a network's companies admits members and issues keys (also called PKG,
 * private key generator). This file has a basic connection to any authority, and the client with which an operator controls their own.
 * A "proposal" is an action, such as a contract call, that waits for the approval of the companies' operators.
 * docs/spec/formats-authorities.md describes the routes.
 */

import type { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { Destination } from '../http/connection/outgoing.ts';
import { ServiceConnection } from '../http/connection/service-connection.ts';
import type { RequestSigner } from '../http/request-signature.ts';
import {
  type Approval,
  approvalListSchema,
  approvalSchema,
  type CallProgress,
  proposalResponseSchema,
  startingCoinsSchema,
} from '../rules/authorities/approvals.ts';
import type { AuthoritiesCall } from '../rules/authorities/calls.ts';
import { type Auditor, auditorResponseSchema, type ChainReaders, chainReadersSchema, type NewAuditor } from '../rules/chain/auditors.ts';
import {
  admissionCoinsSchema,
  admissionListSchema,
  admissionReceiptSchema,
  type IssuedAdmission,
  issuedAdmissionSchema,
  type NewAdmission,
} from '../rules/membership/admission-messages.ts';
import { type NameDecision, nameListSchema, nameStatusSchema, type RequestedName } from '../rules/membership/name-messages.ts';
import {
  type RequestedRole,
  type RoleDecision,
  type RoleStatus,
  roleListSchema,
  roleStatusSchema,
} from '../rules/membership/role-requests.ts';
import type { AuthorityCard, Network } from '../rules/network/network-file.ts';
import { poll, retry } from '../system/polling.ts';

const POLL_MS = 500;
const RATE_WAIT_MS = 30_000;

/**
 * Connects to one company's authority (its PKG service). The field `authority` means something else: a certificate authority (CA) for TLS.
 * The connection trusts the company's CA. If the company has no CA of its own, the connection trusts the network's CA.
 */
export function authorityConnection(
  { name, url, authority }: Pick<AuthorityCard, 'name' | 'url' | 'authority'>,
  network?: Pick<Network, 'authority'>,
): ServiceConnection {
  return new ServiceConnection({ url, authority: authority ?? network?.authority, serviceName: say`authority of ${name}` });
}

/** The client through which an operator controls their own authority. */
export class AuthorityOperatorClient {
  readonly connection: ServiceConnection;
  readonly signer: RequestSigner;

  constructor({ url, authority }: Destination, signer: RequestSigner) {
    this.connection = new ServiceConnection({ url, authority, serviceName: say`PKG` });
    this.signer = signer;
  }

  /** Returns the proposals that have neither expired nor been dropped. */
  async approvals(): Promise<Approval[]> {
    return (await this.#list('/v3/approvals', approvalListSchema)).approvals;
  }

  /** Returns all proposals that the authority remembers. */
  async history(): Promise<Approval[]> {
    const { past, approvals } = await this.#list('/v3/approvals', approvalListSchema);
    return [...past, ...approvals];
  }

  #post<Value>(path: string, value: object, schema: z.ZodType<Value>, signal?: AbortSignal): Promise<Value> {
    return this.connection.requestJson({ method: 'POST', path, signer: this.signer, value: { version: 3, ...value }, signal }, schema);
  }

  #list<List>(path: string, schema: z.ZodType<List>): Promise<List> {
    return this.connection.requestJson({ method: 'GET', path, signer: this.signer, responseBytesMax: 32 << 20 }, schema);
  }

  async roles(): Promise<RequestedRole[]> {
    return (await this.#list('/v3/roles', roleListSchema)).requests;
  }

  /** Sends the operator's decision on a member's request for a role. @throws AppError `ROLE_*`, `PKG_*` */
  async decideRole(decision: RoleDecision): Promise<RoleStatus> {
    return this.#post('/v3/role-decisions', decision, roleStatusSchema);
  }

  async names(): Promise<RequestedName[]> {
    return (await this.#list('/v3/names', nameListSchema)).names;
  }

  /** Sends the operator's decision on a member's request for a confirmed name. @throws AppError `NAME_*`, `PKG_*` */
  async decideName(decision: NameDecision): Promise<RequestedName> {
    const { state } = await this.#post('/v3/name-decisions', decision, nameStatusSchema.pick({ state: true }));
    return { applicationId: decision.applicationId, name: decision.name, state };
  }

  /**
   * Registers an admission, which approves an invited member in advance.
   * Retries at the authority's rate limit, which a long list of invitations can reach.
   * @throws AppError `ADMISSION*`
   */
  async admit(admission: NewAdmission) {
    const send = () => this.#post('/v3/admissions', admission, admissionReceiptSchema);
    return retry(send, (error) => isAppError(error, 'REQUEST_RATE_LIMITED'), {
      everyMs: POLL_MS,
      forMs: RATE_WAIT_MS,
      awaited: 'the authority to accept more requests',
    });
  }

  /** Returns the admissions, newest first. */
  async admissions(): Promise<IssuedAdmission[]> {
    return (await this.#list('/v3/admissions', admissionListSchema)).admissions;
  }

  async admitsWithCoins(): Promise<boolean> {
    const request = { method: 'GET', path: '/v3/admission-coins', signer: this.signer };
    return (await this.connection.requestJson(request, admissionCoinsSchema)).paysCoins;
  }

  /** @throws AppError `ADMISSION*` */
  withdrawAdmission(admissionId: Hex): Promise<IssuedAdmission> {
    return this.#post('/v3/admission-withdrawals', { admissionId }, issuedAdmissionSchema);
  }

  chainReaders(): Promise<ChainReaders> {
    return this.#list('/v3/chain-readers', chainReadersSchema);
  }

  /** Allows an auditor to read the network's blockchain. @throws AppError `AUDITORS_FULL` */
  async addAuditor(auditor: NewAuditor): Promise<Auditor> {
    return (await this.#post('/v3/auditors', auditor, auditorResponseSchema)).auditor;
  }

  /** @throws AppError `AUDITOR_UNKNOWN` */
  async removeAuditor(auditorId: Hex): Promise<Auditor> {
    return (await this.#post('/v3/auditor-removals', { auditorId }, auditorResponseSchema)).auditor;
  }

  /**
   * Asks the authority to propose the payment of a new member's starting coins.
   * Returns the amount that applies, which is fixed once the member has enrolled.
   */
  async grantStartingCoins(applicationId: Hex, wei: bigint): Promise<bigint> {
    return BigInt((await this.#post('/v3/starting-coins', { applicationId, wei: String(wei) }, startingCoinsSchema)).wei);
  }

  /** Reports starting coins that the operator's own program pays, so the authority can inform the member. */
  async announceStartingCoins(applicationId: Hex, wei: bigint): Promise<void> {
    await this.#post('/v3/granted-coins', { applicationId, wei: String(wei) }, startingCoinsSchema);
  }

  /**
   * Approves or refuses a proposal, and returns the proposal's new state.
   * If the proposal is a contract call that now has enough approvals, this method waits until the call is final on the chain.
   * @throws AppError `APPROVAL_UNKNOWN`, `APPROVAL_FINAL`, `CALL_REFUSED`, `CHAIN_*`
   */
  async decide(id: Hex, outcome: 'approved' | 'refused', reason?: string): Promise<Approval> {
    const decided = await this.#post('/v3/approvals', { id, outcome, reason }, approvalSchema);
    if (decided.state !== 'approved' || decided.call === undefined) return decided;
    await this.propose(decided.call);
    return (await this.approvals()).find((approval) => approval.id === id) ?? decided;
  }

  /**
   * Approves a contract call. If a majority of the authorities approves the call, this method waits until the call is final on the chain.
   * Otherwise the method returns once all other authorities have been asked for their approval.
   * @throws AppError `CALL_REFUSED`, `CHAIN_*`
   */
  async propose(call: AuthoritiesCall, support?: string, signal?: AbortSignal): Promise<CallProgress> {
    const ask = async () => (await this.#post('/v3/proposals', { call, support }, proposalResponseSchema, signal)).progress ?? undefined;
    return poll(ask, { everyMs: POLL_MS, awaited: 'the authorities to answer the proposal, and for the chain to record it' });
  }
}
