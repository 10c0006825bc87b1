/**
 * The workflow of a buyer's request for data: draft it, prove it, and publish it in the market contract. The request's conditions are
 * called its requirement. The zero-knowledge proof shows that these conditions can be met, so the buyer's program invents example columns
 * that meet them. Publishing a request locks no money.
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { toHex, utf8 } from '../../base/bytes.ts';
import { decimal, hexOfLength } from '../../base/hex-shapes.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { TradeTools } from '../../platform/rules/market/tools.ts';
import type { Machine } from '../../platform/rules/workflows/workflow.ts';
import { tradeRequestId } from '../../proofs/conditions/identifiers.ts';
import { PUBLISHED_JSON_BYTES_MAX, parsePublished, type Requirement, serializeRequest } from '../../proofs/conditions/requirement.ts';
import { type ProvedStatement, provedStatementSchema } from '../../proofs/proof.ts';
import { recipientOf, withRecipient } from './seals/recipient.ts';

const commonFields = z.strictObject({
  version: z.literal(2),
  requestId: hexOfLength(32),
  salt: hexOfLength(32),
  pseudonymIndex: z.int().min(0),
  buyer: hexOfLength(20),
  /** The requirement as JSON. Publishing adds the field `to`. */
  words: z.string(),
  terms: z.strictObject({ price: decimal, deadline: z.int().positive(), exclusiveUntil: z.int().min(0), everyReading: z.boolean() }),
});

/** A buyer's request in each state of its workflow. */
export const requestWorkSchema = z.discriminatedUnion('state', [
  commonFields.extend({ state: z.literal('drafted') }),
  commonFields.extend({ state: z.literal('proved'), statement: provedStatementSchema }),
  /**
   * `isClosed` records that the user has closed the request, because the chain can lose that fact if the network is restored from a backup.
   */
  commonFields.extend({ state: z.literal('published'), publishedInBlock: z.int(), isClosed: z.literal(true).exactOptional() }),
]);
export type RequestWork = z.infer<typeof requestWorkSchema>;
export type StoredTerms = RequestWork['terms'];

/** Returns the name under which a request's record is stored. */
export const requestDocument = documentFamily('request-', requestWorkSchema);

export function requirementOf({ words }: Pick<RequestWork, 'words'>): Requirement {
  const requirement = parsePublished(words);
  assert(requirement !== null, 'the description of a stored or verified request must be valid');
  return requirement;
}

/** Creates the draft of a request. Nothing is stored or sent yet. @throws AppError `REQUIREMENT_INVALID`, `TERMS_INVALID` */
export function draftRequest(
  { deployment, random }: Pick<TradeTools, 'deployment' | 'random'>,
  { account, index }: PseudonymKeys,
  requirement: Requirement,
  terms: StoredTerms,
  salt = toHex(random.bytes(32)),
): RequestWork {
  const words = serializeRequest(requirement);
  if (words === null) throw requestTooLong();
  if (BigInt(terms.price) < 10n)
    throw new AppError('TERMS_INVALID', {
      what: 'The price is too low. The deposit is a tenth of the price, and would be zero.',
      consequence: 'Nothing was proved and nothing was published.',
      remedy: 'Set a higher price.',
    });
  const requestId = tradeRequestId(deployment.chainId, deployment.market.address, account.address, salt);
  return { version: 2, state: 'drafted', requestId, salt, pseudonymIndex: index, buyer: account.address, words, terms };
}

/**
 * Creates the state machine of a request. `prove` must prove that the request's conditions can be met.
 * `requireSupported` runs just before the request is sent, because the network can change while a draft waits.
 */
export function requestMachine(
  { documents, outbox, keysOf, transfer }: TradeTools,
  prove: (work: RequestWork) => Promise<ProvedStatement>,
  requireSupported: () => Promise<void>,
): Machine<RequestWork> {
  return {
    save: (work) => documents.save(requestDocument(work.requestId), work),
    stages: {
      drafted: { waitsFor: 'me', step: async (work) => ({ ...work, state: 'proved', statement: await prove(work) }) },
      proved: {
        waitsFor: 'me',
        step: async (work) => {
          await requireSupported();
          const { statement, ...published } = work;
          const keys = keysOf(work.pseudonymIndex);
          const words = recipientOf(work) === null ? withRecipient(work.words, keys, work.requestId) : work.words;
          if (utf8(words).length > PUBLISHED_JSON_BYTES_MAX) throw requestTooLong();
          const [, requirementHash, exampleRoot] = statement.publicSignals as [string, string, string];
          const { price, deadline, exclusiveUntil, everyReading } = work.terms;
          const terms = { price, deadline, exclusiveUntil, everyReading };
          const { blockNumber } = await outbox.perform(
            `publish-${work.requestId.slice(2)}`,
            keys.account,
            {
              contract: 'tradeMarket',
              method: 'publish',
              arguments: [work.salt, requirementHash, terms, exampleRoot, contractStatement(statement), words],
            },
            transfer.signal,
          );
          return { ...published, words, state: 'published', publishedInBlock: blockNumber };
        },
      },
      published: { waitsFor: 'owner' },
    },
  };
}

/**
 * Converts a proved statement to the `Statement` struct of contracts/interfaces/ITradeMarket.sol.
 * `answer` is the hash of the columns' positions and descriptions, and `summaries` are the hashes that identify the columns.
 */
export function contractStatement({ publicSignals, proof }: ProvedStatement) {
  return { answer: publicSignals[5] as string, summaries: publicSignals.slice(6, 14), proof };
}

export function requestTooLong(): AppError {
  return new AppError('REQUIREMENT_INVALID', {
    what: 'The text of the request is too long for the market.',
    consequence: 'Nothing was published.',
    remedy: 'Use shorter names, or fewer keywords, columns or conditions.',
  });
}

/** Returns the error for a requirement that no data can meet. */
export function impossibleRequirement(): AppError {
  return new AppError('REQUIREMENT_IMPOSSIBLE', {
    what: 'No data can meet this request: its conditions contradict each other.',
    consequence: 'Nothing was published.',
    remedy: 'Check that each lower bound is below its upper bound, and that the mean lies within the range.',
  });
}
