/**
 * Declares all calls with which the app and the command line manage a network: its members, coins, validators, storage nodes and
 * authorities. An authority is one company's part of the key service, which admits members and issues their keys. If several companies run
 * the network, an action that still needs their approval fails with `AUTHORITIES_WAITING`, and its proposal stays open.
 * Each call has a request schema and a response schema. The app runs `operator` calls in the process that manages its networks.
 * Its windows cannot make `noWindow` calls. See operation.ts for the details. The handlers are in core/program/operator/program.ts.
 */

import { z } from 'zod';
import { authoritiesMax } from '../../base/limits.ts';
import { isVisibleName } from '../../base/names.ts';
import { blockProofView, ceremonyView } from '../../platform/operations/network.ts';
import { noWindow, operator } from '../../platform/operations/operation.ts';
import {
  address,
  applicationIdText,
  done,
  errorView,
  fileToken,
  final,
  id32,
  line,
  nothing,
  offerRef,
  path,
  roleName,
  shortName,
  wei,
} from '../../platform/operations/shapes.ts';
import { quotaSettings } from '../../platform/operations/unattended.ts';
import { operatorWebhookOperations } from '../../platform/operations/webhook.ts';
import { currencyCode, moneyText, rateChange, ratesSchema } from '../../platform/rules/accounting/rates.ts';
import { auditorOrderSchema, auditorSchema, chainReadersSchema } from '../../platform/rules/chain/auditors.ts';
import { planProgressSchema } from '../rules/nodes/plan-progress.ts';
import { noteLengthMax } from '../rules/settlement.ts';
import { admissionOperations } from './admissions.ts';
import { authorityAddresses, foundingOperations } from './founding.ts';
import { networkHealthView } from './network-health.ts';
import { nodeStatusView } from './node-status.ts';
import * as views from './operator-views.ts';
import { letterheadChange, letterheadView, monthText, owedWei, settledMonthView, settlementView } from './statements.ts';

/**
 * An operator can close a network, so that only members, services and named auditors may read its chain (docs/spec/chain-access.md).
 * These calls close the network, and list, add or remove auditors.
 */
const chainReaderOperations = {
  'ownNetwork.chainReaders': noWindow.query(nothing, chainReadersSchema, []),
  /** Closes the network. Safe to repeat. */
  'ownNetwork.closeChain': noWindow.action(nothing, z.strictObject({ isNew: z.boolean() })),
  /** Writes the auditor's access file. `node` is the chain endpoint at which it works. */
  'ownNetwork.addAuditor': noWindow.action(auditorOrderSchema.extend({ path }), auditorSchema.extend({ path, node: line(400) })),
  'ownNetwork.removeAuditor': noWindow.action(auditorSchema.pick({ auditorId: true }), auditorSchema),
} as const;

const blockRef = z.strictObject({ number: z.int().min(0) });
const applicationRef = z.strictObject({ applicationId: applicationIdText });
const decision = applicationRef.extend({
  outcome: z.enum(['approve', 'refuse', 'revoke']),
  reason: z.string().max(500),
  /** The coins that an approved member receives after enrolling. */
  startingCoins: wei.exactOptional(),
});
/** The other companies see this text beside the proposal. */
const reason = line(500).refine(isVisibleName, 'must be one line of visible characters').exactOptional();
const money = z.strictObject({ amount: moneyText, currency: currencyCode });
const payment = z.strictObject({ paid: owedWei, note: line(noteLengthMax), money: money.exactOptional() });
/** The chain accepts only one change to the validator set at a time. */
const validatorChange = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('add'), group: z.int().min(0).max(63), validator: views.listedValidatorView }),
  z.strictObject({ kind: z.literal('remove'), key: id32 }),
  z.strictObject({ kind: z.literal('replace'), key: id32, by: views.listedValidatorView }),
]);
/**
 * After the validators have changed, the network file should name a new checkpoint, the block from which members verify the chain.
 * `checkpointError` says why that update failed. The change of the validators is final in any case.
 */
const changedValidators = final.extend({ epoch: z.int(), checkpointError: errorView.nullable() });
/**
 * `name` gives this company's authority a new name.
 * `renew` gives all authorities new shares of the master secret, even if the list of authorities does not change.
 */
const authoritiesChange = z.strictObject({
  add: authorityAddresses,
  remove: z.array(line(80)).max(authoritiesMax),
  name: shortName.exactOptional(),
  renew: z.boolean(),
});
const storageNodes = z.array(z.int().min(1).max(99)).min(1).max(99);

export const operatorOperations = {
  ...foundingOperations,
  ...admissionOperations,
  ...chainReaderOperations,
  'ownNetwork.applications': operator.query(nothing, z.array(views.applicationView), ['operator']),
  'ownNetwork.decide': operator.task(decision, views.applicationView, { cancellable: false }),
  /** Revokes a single pseudonym. This is needed if the member's application was lost in a restore from a backup. */
  'ownNetwork.revokePseudonym': operator.action(z.strictObject({ address }), done),
  /**
   * Confirms or refuses a member's public name.
   * The request repeats the name, because the member may have asked for another one during the operator's check.
   */
  'ownNetwork.decideName': operator.action(
    applicationRef.extend({ name: z.string(), outcome: z.enum(['confirm', 'refuse']), reason: z.string().max(500) }),
    views.decidedNameView,
  ),
  'ownNetwork.decideRole': operator.action(
    applicationRef.extend({ role: roleName, outcome: z.enum(['approve', 'refuse']), reason: z.string().max(500) }),
    views.decidedRoleView,
  ),
  /**
   * Grants a new member its starting coins, and returns the amount that applies.
   * `needsRepeat` means that a sole operator can send the coins only after the member has enrolled.
   */
  'ownNetwork.grantStartingCoins': noWindow.task(
    applicationRef.extend({ amount: wei }),
    z.strictObject({ amount: wei, needsRepeat: z.boolean() }),
  ),
  /** Waits for the first of these members to enrol, and sends its coins. Other commands can use the operator's data folder meanwhile. */
  'ownNetwork.awaitStartingCoins': noWindow.task(
    z.strictObject({ applicationIds: z.array(applicationIdText).min(1) }),
    applicationRef.extend({ isSent: z.boolean() }),
  ),
  /**
   * Sends coins to an address. `isResumed` means that the same payment was interrupted earlier.
   * It is finished now, and no second one was sent.
   */
  'ownNetwork.fund': operator.task(z.strictObject({ address, amount: wei, reason }), z.strictObject({ isResumed: z.boolean() }), {
    cancellable: false,
  }),
  'ownNetwork.memberCoins': operator.query(applicationRef, views.memberCoinsView, ['operator']),
  /** Asks the judge about a sale. With `decide`, the judge also sends its verdict to the chain. */
  'ownNetwork.judge': noWindow.task(offerRef.extend({ decide: z.boolean() }), views.judgementView),

  'ownNetwork.settlement': operator.query(z.strictObject({ month: monthText.exactOptional() }), z.array(settledMonthView), ['operator']),
  /** Returns a month with every trade, for all members or for one. */
  'ownNetwork.statement': operator.query(
    z.strictObject({ month: monthText, applicationId: applicationIdText.exactOptional() }),
    settlementView,
    ['operator'],
  ),
  /** Records a payment that was made outside the network. If `outside` is null, removes that record. */
  'ownNetwork.markPaid': operator.action(applicationRef.extend({ month: monthText, outside: payment.nullable() }), done),
  'ownNetwork.letterhead': operator.query(nothing, letterheadView, ['operator']),
  'ownNetwork.setLetterhead': operator.action(letterheadChange, done),
  'ownNetwork.rates': operator.query(nothing, ratesSchema.nullable(), ['operator']),
  'ownNetwork.changeRate': operator.action(z.strictObject({ change: rateChange }), z.strictObject({ isNew: z.boolean() })),

  /** `search` is a title, a whole or short pseudonym, the number of a block or offer, or the hash or id of anything on the chain. */
  'ownNetwork.blocks': operator.query(
    z.strictObject({ before: z.int().min(0).nullable(), search: z.string().max(views.BLOCK_SEARCH_LENGTH_MAX).exactOptional() }),
    z.array(views.blockView).max(views.BLOCKS_PER_PAGE),
    ['operator'],
  ),
  'ownNetwork.block': operator.query(blockRef, views.blockDetailView, ['operator']),
  /** Verifies that a block is final. The check trusts only the genesis document. */
  'ownNetwork.checkBlock': operator.query(blockRef, blockProofView, ['operator']),
  'ownNetwork.validators': operator.query(nothing, views.validatorsView, ['operator']),
  /** Returns the last block that each validator has signed, by its key. A validator that has signed no recent block is missing. */
  'ownNetwork.lastSigned': operator.query(nothing, z.record(id32, z.int()), ['operator']),
  'ownNetwork.epoch': noWindow.query(nothing, views.epochView, []),
  /**
   * Changes the validators, and waits until the change is final. Each change begins a new epoch.
   * Returns that epoch, and the last block of the previous epoch.
   */
  'ownNetwork.changeValidators': operator.task(z.strictObject({ change: validatorChange }), changedValidators, { cancellable: false }),
  'ownNetwork.checkpoint': operator.query(nothing, views.checkpointView, ['operator']),
  'ownNetwork.publishCheckpoint': operator.action(nothing, z.strictObject({ isNew: z.boolean() })),
  /**
   * Replaces the network's TLS certificates.
   * `unswitched` lists the running services that still present an old certificate.
   */
  'ownNetwork.renewCertificates': operator.action(
    nothing,
    z.strictObject({ code: line(80), isResumed: z.boolean(), unswitched: z.array(line(300)) }),
  ),
  'ownNetwork.misbehaviour': operator.query(nothing, z.array(views.misbehaviourView), ['operator']),
  'ownNetwork.pace': operator.query(z.strictObject({ minutes: z.int().min(1).max(1440) }), views.paceView, ['operator']),
  'ownNetwork.proxies': operator.query(nothing, z.array(views.proxyStorageView), ['operator']),
  /** `nodes` are the numbers of storage nodes on this computer. */
  'ownNetwork.setQuotas': operator.action(z.strictObject({ nodes: storageNodes, quotas: quotaSettings }), done),
  'ownNetwork.memberUsage': operator.query(nothing, z.array(views.memberUsageView), ['operator']),
  /** Frees the storage of all revoked members at the company's own storage nodes. */
  'ownNetwork.freeStorage': operator.action(nothing, views.freedStorageView),

  ...operatorWebhookOperations,
  'ownNetwork.health': operator.query(nothing, networkHealthView, ['operator']),
  'ownNetwork.status': operator.query(nothing, nodeStatusView, ['operator']),
  /** Returns the address with which other companies invite this authority into their network. */
  'ownNetwork.address': operator.query(nothing, line(400).nullable(), ['operator']),
  'ownNetwork.authorities': operator.query(nothing, views.authoritiesView, ['operator']),
  /** Returns the companies at these addresses. */
  'ownNetwork.companies': operator.query(
    z.strictObject({ addresses: authorityAddresses }),
    z.array(z.strictObject({ name: line(80), isNode: z.boolean() })),
    ['operator'],
  ),
  /**
   * Adds or removes authorities. A network of version 1 began with a single key service, which holds the whole master secret.
   * `split` divides that secret among the authorities, and is the default if the secret is still undivided.
   * A repeated call only finishes an interrupted renewal. With `renewsAgain`, it starts a new one if that renewal has ended meanwhile.
   */
  'ownNetwork.changeAuthorities': operator.task(
    z.strictObject({ change: authoritiesChange, split: z.boolean().optional(), renewsAgain: z.boolean().optional() }),
    views.changedAuthoritiesView,
    { cancellable: false, windowRequest: (request) => request.omit({ split: true }) },
  ),
  'ownNetwork.proposals': operator.query(nothing, z.array(views.proposalView), ['operator']),
  'ownNetwork.decideProposal': operator.task(
    z.strictObject({ id: id32, outcome: z.enum(['approved', 'refused']), reason }),
    views.proposalView,
    {
      cancellable: false,
    },
  ),

  'ownNetwork.qualityKey': operator.query(nothing, views.qualityKeyView, ['operator']),
  /** Adds a development key for proofs of quality tests. `isNew` is false if the network has a usable key already. */
  'ownNetwork.addQualityKey': operator.task(nothing, z.strictObject({ isNew: z.boolean() }), { cancellable: false }),

  'ownNetwork.ceremony': operator.query(nothing, ceremonyView.nullable(), ['operator']),
  /**
   * Begins a ceremony, in which members make new proving keys. The optional file holds a finished phase 1 (Powers of Tau).
   * Without it, the members contribute to both phases. With `isQuality`, they make only the key for quality tests.
   */
  'ownNetwork.beginCeremony': operator.task(
    z.strictObject({ path: path.optional(), isRehearsal: z.boolean().optional(), isQuality: ceremonyView.shape.isQuality }),
    ceremonyView.omit({ host: true, busyUntilMs: true }),
    { windowRequest: (request) => request.pick({ isQuality: true }).extend({ file: fileToken.exactOptional() }) },
  ),
  'ownNetwork.finishCeremony': operator.task(nothing, z.strictObject({ outcome: z.enum(['phase-2', 'rehearsed', 'finished']) })),
  'ownNetwork.cancelCeremony': operator.action(nothing, done),
  'ownNetwork.plannedCeremony': operator.query(nothing, planProgressSchema.nullable(), ['operator']),
  /**
   * Proposes a ceremony among the companies' nodes, optionally with a public file for phase 1.
   * Returns null if they have already held one, unless `again` is set.
   */
  'ownNetwork.proposeCeremony': operator.task(
    z.strictObject({ path: path.optional(), again: z.boolean() }),
    planProgressSchema.nullable(),
    {
      windowRequest: (request) => request.omit({ path: true }).extend({ file: fileToken.exactOptional() }),
    },
  ),
  'ownNetwork.giveUpCeremony': operator.action(nothing, z.strictObject({ wasOpen: z.boolean() })),
} as const;

export type OperatorOperation = keyof typeof operatorOperations;
export type OperatorRequest<Name extends OperatorOperation> = z.infer<(typeof operatorOperations)[Name]['request']>;
export type OperatorResponse<Name extends OperatorOperation> = z.infer<(typeof operatorOperations)[Name]['response']>;
