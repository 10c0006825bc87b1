/**
 * The judge (docs/spec/trade.md) runs in each authority service. If a buyer complains, the judge downloads the data from the storage nodes
 * (proxies), opens it with the complaint's keys, checks it against the offer, and decides who gets the money. If a buyer neither confirms
 * nor complains, the judge pays the owner without seeing the data (complaints.ts).
 * Invariant: the judge decides against an owner only if the same step of the check fails in two attempts.
 * Each attempt uses a fresh download that matches the hash recorded on the chain.
 * After any other failure, such as a failed download, the judge retries until the sale's deadline, when both sides get their money back.
 */

import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import { english } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { fileLabelOf } from '../../crypto/file-stream.ts';
import { parseIdentity } from '../../crypto/identity.ts';
import { decapsulate } from '../../crypto/identity-encryption.ts';
import { decodeIdentityKey } from '../../crypto/scheme-encodings.ts';
import { ProxyClient } from '../../platform/clients/proxy.ts';
import type { RequestSigner } from '../../platform/http/request-signature.ts';
import { notJudged } from '../../platform/rules/authorities/judges.ts';
import type { ChainDataRecord } from '../../platform/rules/chain/chain-reader.ts';
import type { TradeOffer } from '../../platform/rules/market/market.ts';
import type { Markets } from '../../platform/rules/market/markets.ts';
import type { Judgement, JudgeOutcome } from '../../platform/rules/market/messages.ts';
import { bindingClaimIn } from '../../platform/rules/market/preview-claim.ts';
import { downloadTimeoutMs } from '../../platform/rules/messages/proxy-messages.ts';
import type { NetworkProxy } from '../../platform/rules/network/network-file.ts';
import { holdersOf } from '../../platform/rules/network/network-proxies.ts';
import type { ServiceScheduler } from '../../platform/scheduler/service-scheduler.ts';
import { promisesTests } from '../../proofs/quality/promise.ts';
import { conditionsOf } from '../market/requests/published-requests.ts';
import { TESTS_WITHOUT_COLUMNS } from '../rules/failed-tests.ts';
import { type RecordDeployment, readHeader } from '../rules/header-check.ts';
import { offeredBound } from '../rules/offered-size.ts';
import { Complaints, type ComplaintsOptions, type StoredComplaint } from './complaints.ts';
import type { JudgedSale } from './sale-check.ts';

/**
 * The rules that a judge applies in addition to those of the plain trade. core/program/policies/judge.ts supplies them.
 * There is no default policy, because all judges of a network must reach the same verdict.
 */
export interface JudgePolicy {
  /** Returns the further claims in an offer's description, as JSON data. The judge passes them to the thread. */
  claimsIn(offerDescription: string): unknown;
  /** The script of the worker thread. It gets a `JudgedSale`, runs `checkSale` (sale-check.ts), and posts the result. */
  readonly thread: URL;
}

export interface JudgeOptions extends ComplaintsOptions {
  readonly policy: JudgePolicy;
  readonly trade: Markets;
  /** Finds the member to whom a pseudonym belongs. */
  readonly applications: { byPseudonym(pseudonym: Hex): { readonly applicationId: Hex } | undefined };
  /** Signs the requests to the storage nodes. */
  readonly signer: RequestSigner;
  readonly verdicts: ComplaintsOptions['verdicts'] & { send(offerId: bigint, found: Judgement): Promise<Judgement> };
  readonly clock: Clock;
  readonly scheduler: ServiceScheduler;
  /** Working folder for downloaded files. */
  readonly folder: string;
  /** Returns the download timeout per proxy for a file of this size. */
  readonly patienceMs?: (bytes: number) => number;
}

const POLL_MS = 10 * 60 * 1000;
/** The maximum number of owners whose sales are judged at the same time. */
const OWNERS_AT_ONCE = 4;
/** The memory limit of the thread that parses untrusted data. */
export const JUDGE_LIMITS = { maxOldGenerationSizeMb: 1024 };

export class Judge {
  readonly complaints: Complaints;
  readonly #options: JudgeOptions;
  readonly #stopped = new AbortController();
  /** Judgements in progress, by offer. */
  readonly #running = new Map<bigint, Promise<JudgeOutcome>>();
  /**
   * Decisions in progress, keyed by the person who owns the data.
   * The judge handles only one sale per owner at a time. An owner with many sales or huge sales therefore cannot block the judge.
   */
  readonly #atWork = new Map<string, Promise<void>>();
  /** The owners, ordered by when the judge last worked on one of their sales. The owner who has waited longest goes next. */
  readonly #served = new Set<string>();
  /** Sales that could not be judged at the last attempt. The judge retries them at the next poll. */
  readonly #postponed = new Set<bigint>();
  readonly #polling = createQueue();

  constructor(options: JudgeOptions, complaints = new Complaints(options)) {
    this.complaints = complaints;
    this.#options = options;
  }

  /** Deletes data left by a crash, then starts polling for sales to judge. */
  async start(): Promise<void> {
    await rm(this.#options.folder, { recursive: true, force: true });
    this.#options.scheduler.repeat('judge-tries-again', POLL_MS, async () => {
      this.#postponed.clear();
      // A stored complaint does not wait for the other judges' answers.
      await this.#polling(() => this.#beginDue());
      await this.complaints.collect();
      await this.#polling(() => this.#beginDue());
    });
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#polling.idle();
    await Promise.all(this.#atWork.values());
    await Promise.allSettled(this.#running.values());
  }

  /** Stores a buyer's complaint, and starts the check. @throws AppError `COMPLAINT_REFUSED` */
  async hear(offerId: bigint, box: Hex): Promise<void> {
    await this.complaints.accept(offerId, box);
    this.#poll();
  }

  /** Answers the operator. It asks the other judges for a complaint first, and then follows the same rules as the judge's own polling. */
  async review(offerId: bigint, decide: boolean): Promise<JudgeOutcome> {
    await this.complaints.collect([await this.#offer(offerId)]);
    return decide ? this.decide(offerId) : this.judge(offerId);
  }

  /** Returns the stored verdict on an offer. If there is none, checks the data of a sale with a complaint. Sends nothing to the chain. */
  judge(offerId: bigint): Promise<JudgeOutcome> {
    return this.#running.getOrInsertComputed(offerId, () => this.#judgeTwice(offerId).finally(() => this.#running.delete(offerId)));
  }

  /** Judges a sold offer and sends the verdict to the chain. @throws AppError `AUTHORITIES_WAITING` if too few judges agree so far */
  async decide(offerId: bigint): Promise<JudgeOutcome> {
    await this.complaints.payIfSilent(await this.#offer(offerId));
    const outcome = await this.judge(offerId);
    return outcome === 'waiting' ? outcome : this.#options.verdicts.send(offerId, outcome);
  }

  async #offer(offerId: bigint): Promise<TradeOffer> {
    const offer = await this.#options.trade.offer(offerId);
    if (offer !== null) return offer;
    throw new AppError('OFFER_UNKNOWN', {
      what: 'There is no such offer on the chain.',
      consequence: 'Nothing was judged.',
      remedy: 'Look up the id in the list of offers, and try again.',
    });
  }

  #logRetry(error: unknown): void {
    if (this.#stopped.signal.aborted) return;
    const reason = isAppError(error) ? `${error.code}: ${english(error.sentences.what)}` : String(error);
    this.#options.log({ event: 'judge-tries-again', data: { reason } });
  }

  #poll(): void {
    this.#polling(() => this.#beginDue()).catch((error: unknown) => this.#logRetry(error));
  }

  /** Starts judging the sales that are due. At most `OWNERS_AT_ONCE` sales are judged at the same time. */
  async #beginDue(): Promise<void> {
    if (this.#stopped.signal.aborted) return;
    const { applications } = this.#options;
    const due = (await this.complaints.dueSales()).filter(({ offerId }) => !this.#postponed.has(offerId));
    const byPerson = Map.groupBy(due, ({ owner }) => applications.byPseudonym(owner)?.applicationId ?? owner);
    const order = [...this.#served];
    const waiting = [...byPerson]
      .filter(([person]) => !this.#atWork.has(person))
      .sort(([left], [right]) => order.indexOf(left) - order.indexOf(right));
    for (const [person, [offer]] of waiting.slice(0, OWNERS_AT_ONCE - this.#atWork.size)) {
      assert(offer !== undefined, 'a waiting owner must have an offer');
      this.#served.delete(person);
      this.#served.add(person);
      this.#atWork.set(person, this.#decideFor(person, offer.offerId));
    }
  }

  async #decideFor(person: string, offerId: bigint): Promise<void> {
    try {
      if ((await this.decide(offerId)) === 'waiting') this.#postponed.add(offerId);
    } catch (error) {
      this.#postponed.add(offerId);
      this.#logRetry(error);
    }
    this.#atWork.delete(person);
    this.#poll();
  }

  /** Judges an offer. A failure counts only if the same step fails again on a fresh download. */
  async #judgeTwice(offerId: bigint): Promise<JudgeOutcome> {
    const { verdicts, access } = this.#options;
    // A complaint is deleted after its verdict, so read the complaint first.
    const complaint = await this.complaints.stored(offerId);
    const stored = await verdicts.stored(offerId);
    if (stored !== undefined) return stored;
    if ((await access.toJudge([await this.#offer(offerId)])).length === 0) throw notJudged();
    if (complaint === undefined) return 'waiting';
    const { facts } = complaint;
    const { requirement, mapping, asked } = await conditionsOf(facts);
    const hasTests = requirement !== null && promisesTests(requirement, facts.requestText, facts.offerText);
    // Unless the offer promises tests, the owner is not blamed for a text that differs from its hash, because the buyer could see the
    // mismatch before buying.
    if (hasTests && asked === null) return { ok: false, step: 4, reason: TESTS_WITHOUT_COLUMNS };
    const check = () => this.#judgeOnce(complaint, asked, hasTests ? mapping : null);
    const first = await check();
    const second = first.ok ? first : await check();
    if (first.ok || second.ok || second.step === first.step) return second;
    throw new Error(`the two checks disagree: the first failed at step ${first.step}, the second at step ${second.step}`);
  }

  /** Checks a sale against the facts that were stored with its complaint, and reads nothing from the chain. */
  async #judgeOnce(
    { complaint, facts, market }: StoredComplaint,
    asked: JudgedSale['expected']['asked'],
    promised: JudgedSale['promised'],
  ): Promise<Judgement> {
    const { engine, parameters, policy, trade, folder } = this.#options;
    const { chainId, contract: dataRecords } = parseIdentity(facts.identity);
    const deployment = { chainId, dataRecords };
    const record = { ...facts, datasetRoot: BigInt(facts.datasetRoot), ciphertextSize: BigInt(facts.ciphertextSize) };
    const workFolder = join(folder, facts.offerId);
    const ciphertext = join(workFolder, 'file');
    await rm(workFolder, { recursive: true, force: true });
    try {
      await mkdir(workFolder, { recursive: true, mode: 0o700 });
      const encoded = await this.#download(deployment, record, ciphertext, holdersOf(trade.markets(), market));
      const reading = readHeader(engine, deployment, record, encoded);
      if (reading.kind !== 'recorded') return { ok: false, step: 1, reason: english(reading.reason) };
      const { header, context } = reading;
      const key = decapsulate(engine, parameters, decodeIdentityKey(engine, fromHex(complaint.datasetKey)), header, context);
      if (key === null) return { ok: false, step: 1, reason: 'the header cannot be decrypted' };
      const { datasetId, datasetRoot, owner } = record;
      return await this.#inThread(policy.thread, {
        ciphertext,
        folder: join(workFolder, 'table'),
        key: { key, label: fileLabelOf(context), innerKey: complaint.innerKey === null ? undefined : fromHex(complaint.innerKey) },
        expected: { datasetId, datasetRoot, asked, origin: { owner, sealedFor: null }, bound: offeredBound(facts.offerText) },
        promised,
        preview: bindingClaimIn(facts.offerText),
        claims: policy.claimsIn(facts.offerText),
      });
    } finally {
      await rm(workFolder, { recursive: true, force: true });
    }
  }

  async #inThread(script: URL, data: JudgedSale): Promise<Judgement> {
    this.#stopped.signal.throwIfAborted();
    const thread = new Worker(script, { workerData: data, resourceLimits: JUDGE_LIMITS });
    const stop = () => void thread.terminate();
    this.#stopped.signal.addEventListener('abort', stop, { once: true });
    try {
      return await new Promise((resolve, reject) => {
        thread.once('message', (response: Judgement) => resolve(response));
        thread.once('error', reject);
        thread.once('exit', () => reject(new Error("the judge's thread exited without a verdict")));
      });
    } finally {
      this.#stopped.signal.removeEventListener('abort', stop);
      await thread.terminate();
    }
  }

  /** Downloads a dataset's encrypted file and its header. Tries the proxies in order until one delivers both. */
  async #download(
    deployment: RecordDeployment,
    record: ChainDataRecord,
    destination: string,
    proxies: readonly NetworkProxy[],
  ): Promise<{ readonly header: Hex; readonly context: Hex }> {
    const { engine, signer, clock, random, patienceMs = downloadTimeoutMs } = this.#options;
    const bytes = Number(record.ciphertextSize);
    let failure: unknown = new Error('no storage node has the recorded header');
    for (const { url, index, signingKey, authority = this.#options.followed.network.authority } of proxies) {
      const proxy = new ProxyClient({ url, authority, index, signingKey, clock, random, signer });
      // After a timeout, the download resumes at the next proxy.
      const timeout = AbortSignal.timeout(patienceMs(bytes));
      const signal = AbortSignal.any([this.#stopped.signal, timeout]);
      try {
        const given = await proxy.getHeader(record.headerHash, signal);
        const encoded = { header: toHex(given.header), context: toHex(given.context) };
        if (readHeader(engine, deployment, record, encoded).kind === 'other') continue;
        await proxy.downloadCiphertext({ sha256: record.ciphertextHash, bytes, destination, signal });
        return encoded;
      } catch (error) {
        if (!isAppError(error) && !timeout.aborted) throw error;
        this.#stopped.signal.throwIfAborted();
        failure = error;
      }
    }
    throw failure;
  }
}
