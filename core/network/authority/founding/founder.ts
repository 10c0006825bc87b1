/**
 * Implements what each company's key service (authority) does when several companies found a network (docs/spec/nodes.md).
 * The proposing company, the first founder, sends a plan with the network's settings.
 * This module checks the plan, asks the local operator to approve it, and starts the new chain on the company's server (node).
 * Invariants: the company's validators start only after all founders have approved the same plan.
 * The authority helps to generate the network's master secret only after the founders control those validators together.
 */
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { providerOf } from '../../../platform/chain/connection/connect.ts';
import { askValidators } from '../../../platform/chain/validators/epoch-reader.ts';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import { APPROVAL_SECONDS } from '../../../platform/rules/authorities/approvals.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import { writeJsonAtomically } from '../../../platform/system/atomic-file.ts';
import { authorityNodeCard } from '../../company/node-cards.ts';
import { type ChangeResponse, isSignedPiece, type Piece, signPiece, termsId, termsOf } from '../../rules/changes/document.ts';
import { FOUNDING_BODY_BYTES_MAX, type FoundingProposal, planInvalid } from '../../rules/founding-file.ts';
import { nodeFingerprint } from '../../rules/nodes/card.ts';
import { founderRequestSchema } from '../../rules/nodes/founding.ts';
import { type Approvals, otherApproverNames } from '../approvals.ts';
import { expectedOutcome } from '../changes/handler.ts';
import type { AuthorityBase } from '../context.ts';
import { forgetFirstFile } from '../first-file.ts';
import { type PlannedNetwork, plannedNetwork } from './planned-network.ts';

/**
 * How far the plan's timestamp may be ahead of our clock.
 * A chain's time never goes back, so a genesis block from the future would shift every deadline.
 */
const CLOCK_SKEW_SECONDS = 60;

const startedSchema = z.strictObject({
  version: z.literal(1),
  foundings: z.array(z.strictObject({ id: hexOfLength(32), chainId: z.int() })),
});
/** The foundings whose chains this node has started. All but the last are abandoned. */
const startedDocument = singleDocument('authority-foundings', startedSchema);

export class Founder {
  readonly #base: AuthorityBase;
  readonly #approvals: Approvals;
  readonly #mutex = createQueue();

  constructor(base: AuthorityBase, approvals: Approvals) {
    this.#base = base;
    this.#approvals = approvals;
  }

  addRoutes(app: FastifyInstance): void {
    app.post('/v3/founders', { bodyLimit: FOUNDING_BODY_BYTES_MAX }, async (request) => {
      // Accept any signer, because this authority does not know the other founders' keys yet.
      // The operators authenticate the plan instead, by comparing its short code.
      const sender = await this.#base.authentication.signer(request, (keyId) => keyId);
      const { plan, consents } = readJsonBody(bodyBytes(request), founderRequestSchema);
      const planned = plannedNetwork(plan);
      if (sender !== planned.proposer.requestKey)
        throw planInvalid(say`Only the first founder, the company that proposed the new network, may send the plan for founding it.`);
      return { version: 3, piece: await this.consent(planned, consents) };
    });
  }

  /**
   * Asks the operator to approve the plan, and returns a signed consent once the operator has done so.
   * Also starts the chain if `consents` contains the consent of every founder.
   */
  consent(planned: PlannedNetwork, consents: readonly Piece[]): Promise<ChangeResponse> {
    const { id, words, proposer, proposal } = planned;
    const { keys, clock } = this.#base;
    return this.#mutex(async () => {
      await this.#checkPlan(planned);
      const authors = consents.filter((piece) => isSignedPiece(piece, id)).map(({ author }) => author);
      const signed = proposal.next.filter(({ account }) => authors.includes(account)).map(({ name }) => name);
      const needed = proposal.next.length;
      const untilMs = clock.nowMs() + APPROVAL_SECONDS * 1000;
      const support = expectedOutcome(termsOf(proposal));
      const awaited = otherApproverNames(proposal.next, { keys });
      const state = await this.#approvals.ask({ id, words, proposer: proposer.name, signed, awaited, needed, untilMs, support });
      if (state !== 'approved') return state === 'waiting' ? 'waiting' : 'refused';
      if (signed.length === needed) await this.#startChain(planned);
      return signPiece(keys.account, id, '0x');
    });
  }

  /**
   * Throws unless this node runs the proposed chain, and the first founder has given up sole control of that chain.
   * Skips the check if the proposed network lists no nodes.
   */
  readonly checkFounding = async (proposal: FoundingProposal): Promise<void> => {
    const { network, contract } = proposal;
    if (network.nodes === undefined) return;
    if ((await this.#started()).at(-1)?.id !== termsId(termsOf(proposal)))
      throw planInvalid(say`Not all founders have approved this plan.`);
    const provider = providerOf(network);
    const epoch = await askValidators(provider, network).finally(() => provider.destroy());
    // Each change of the validators, or of who controls them, begins a new epoch. Handing over control cannot also change their list.
    // So if epoch 1 is the hand-over, the validators are still those of the genesis document.
    if (epoch.number !== 1 || epoch.authorities !== contract)
      throw planInvalid(
        say`The company that proposed the network has not handed over control of the planned validators to the authority services of all founders.`,
      );
  };

  async #started() {
    return (await this.#base.documents.load(startedDocument))?.foundings ?? [];
  }

  async #checkPlan({ id, plan }: PlannedNetwork): Promise<void> {
    const own = await authorityNodeCard(this.#base.home);
    if (own === undefined || !plan.settings.cards.map(nodeFingerprint).includes(nodeFingerprint(own)))
      throw planInvalid(say`The plan lacks the current address of this node.`);
    if (plan.timestampSeconds > this.#base.clock.nowMs() / 1000 + CLOCK_SKEW_SECONDS)
      throw planInvalid(say`The clock of the first founder is ahead of this node's clock.`);
    // Refuse to reuse the id of an abandoned chain.
    // Its signatures would become valid again, and the validators have forgotten how they voted on it.
    const started = await this.#started();
    if (started.at(-1)?.id !== id && started.some(({ chainId }) => chainId === plan.chainId))
      throw planInvalid(say`This node has used the plan's chain id before. Found the network under another name.`);
  }

  async #startChain({ id, genesis }: PlannedNetwork): Promise<void> {
    const { documents, home, log } = this.#base;
    const started = await this.#started();
    const previous = started.at(-1)?.id;
    if (previous !== id) {
      await forgetFirstFile(this.#base);
      if (previous !== undefined) await this.#approvals.drop(previous);
      await documents.save(startedDocument, { version: 1, foundings: [...started, { id, chainId: genesis.chainId }] });
      log({ event: 'founding-approved', data: { id } });
    }
    // The node's manager starts the validators from this file.
    await writeJsonAtomically(join(home, 'genesis.json'), genesis);
  }
}
