/**
 * In a ceremony, members and the companies' servers (nodes) take turns to add randomness to the keys for the network's zero-knowledge
 * proofs. Phase 1 produces the general Powers of Tau file (`powers`), and phase 2 the key for each circuit. This class is the host, which
 * runs in one company's key service (authority). It stores the files, lets one party contribute at a time, and checks each contribution.
 * Invariant: the stored state refers only to files that have been checked and are on disk. A crash loses only the running step.
 */
import { existsSync } from 'node:fs';
import { appendFile, copyFile, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { BackgroundStep } from '../../../platform/ceremony/background-step.ts';
import { checkFiles } from '../../../platform/ceremony/checks.ts';
import { ceremonyExists, ceremonyNotOpen, contributionRefused } from '../../../platform/ceremony/errors.ts';
import { circuitsOf, makeFirstKeys } from '../../../platform/ceremony/first-keys.ts';
import { servedFiles } from '../../../platform/ceremony/key-copies.ts';
import { type QualityOutcome, qualityOutcomeOf } from '../../../platform/ceremony/market.ts';
import { Turn } from '../../../platform/ceremony/turn.ts';
import { during, Workspace } from '../../../platform/ceremony/workspace.ts';
import { sha256OfFile } from '../../../platform/proving/artifact-files.ts';
import { beginPowers, preparePowers } from '../../../platform/proving/ceremony/ceremony.ts';
import { circuitArtifacts } from '../../../platform/proving/circuit-artifacts.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import {
  type Beginning,
  type CeremonyFile,
  type CeremonyWatch,
  CONTRIBUTIONS_MAX,
  ceremonyFile,
  digestOf,
  type Hosted,
  type HostResponse,
  hostedSchema,
  isCurrent,
  type Outcome,
  outcomeSchema,
  type Progress,
  partsOf,
  qualityPartSchema,
  replacedKeysId,
} from '../../../platform/rules/network/ceremony.ts';
import { qualityKeysSchema } from '../../../platform/rules/network/network-file.ts';
import { QUALITY_CIRCUIT } from '../../../platform/rules/network/quality-keys.ts';
import { writing } from '../../../platform/system/atomic-file.ts';
import type { AuthorityContext } from '../context.ts';

const CONTRIBUTION_BYTES_MAX = 2048;
const stateSchema = hostedSchema.extend({
  /** The hash of the operator's request that began the ceremony. */
  beginning: z.string(),
  first: z.array(ceremonyFile),
  outcome: outcomeSchema,
  quality: qualityPartSchema.extend({ outcome: outcomeSchema }).optional(),
  /** The witness program of the circuit `quality`, if the ceremony makes its key. */
  program: ceremonyFile.optional(),
  /** The hashes of the contributions that the host accepted in the current phase, keyed by member. */
  accepted: z.record(z.string(), z.string()),
  /**
   * `plan` is the id of the approved proposal, if the nodes hold the ceremony automatically.
   * `deployed` has the contracts that this authority has deployed for the new keys.
   */
  plan: hexOfLength(32).optional(),
  deployed: z.object({ address: hexOfLength(20), verifier: hexOfLength(20), quality: qualityKeysSchema.optional() }).optional(),
});
const stateDocument = singleDocument('ceremony-hosted', z.object({ version: z.literal(1), state: stateSchema.nullable() }));
type State = z.infer<typeof stateSchema>;
type Deployed = NonNullable<State['deployed']>;
type Origin = Pick<Hosted, 'isRehearsal' | 'isQuality' | 'powers'>;

/**
 * The most recently proposed network files whose proving keys passed this authority's check.
 * The host keeps the ceremony files of these proposals, because a majority of the authorities may still approve one of them.
 */
const checkedSchema = z.object({ version: z.literal(1), checked: z.array(z.object({ id: z.string(), files: z.array(ceremonyFile) })) });
const checkedDocument = singleDocument('ceremony-proposals', checkedSchema);
const CHECKED_MAX = 3;

type HostContext = Pick<AuthorityContext, 'home' | 'documents' | 'followed' | 'clock' | 'random' | 'log'>;

export class CeremonyHost {
  readonly space: Workspace;
  readonly turn: Turn;
  readonly step = new BackgroundStep();
  readonly #context: HostContext;
  /** The files of ceremonies that wait for approvals. */
  readonly #plannedFiles: () => CeremonyFile[];
  /** Prevents an upload from changing a file while the hash of that file is being checked. */
  readonly #uploading = createQueue();
  /** The latest chunk of each uploaded file. */
  readonly #lastChunks = new Map<number, { readonly token: string; readonly offset: number }>();
  #stored: State | null = null;
  #checked: z.infer<typeof checkedSchema>['checked'] = [];

  constructor(context: HostContext, plannedFiles: () => CeremonyFile[]) {
    this.#context = context;
    this.#plannedFiles = plannedFiles;
    this.space = new Workspace(join(context.home, 'ceremony'), context.documents, context.followed);
    this.turn = new Turn(context);
  }

  async load(): Promise<void> {
    const state = (await this.#context.documents.load(stateDocument))?.state;
    // Ignore the stored state if it refers to a missing file.
    // This happens after a restore, because backups do not include the files of a ceremony.
    const sizes = await Promise.all(filesOf(state ?? null).map(({ sha256 }) => this.space.blobs.size(sha256)));
    if (state && !sizes.includes(null)) this.#stored = state;
    this.#checked = (await this.#context.documents.load(checkedDocument))?.checked ?? [];
    await this.clear();
  }

  /** The stored ceremony, or null if the network's proving keys have changed since the ceremony began. */
  get #state(): State | null {
    return isCurrent(this.#stored, this.#context.followed.network) ? this.#stored : null;
  }

  info(): HostResponse {
    return { ceremony: hostedSchema.nullable().parse(this.#state), busyUntilMs: this.turn.untilMs, isWorking: this.step.isRunning };
  }

  outcome(): Outcome {
    return this.#requireState().outcome;
  }

  qualityOutcome(): QualityOutcome {
    const state = this.#requireState();
    const part = { ...state, ...state.quality };
    return state.program === undefined ? null : qualityOutcomeOf(part, part.outcome, state.program);
  }

  get plan(): Hex | null {
    return this.#state?.plan ?? null;
  }

  get deployed(): Deployed | undefined {
    return this.#requireState().deployed;
  }

  keepDeployed(deployed: Deployed): Promise<void> {
    return this.#save({ ...this.#requireState(), deployed });
  }

  /**
   * Begins a ceremony in the background, and returns the progress, or null when that is done. If a finished phase 1 file is given,
   * `checkPowers` may throw to refuse its contributors. With `plan`, that file was already uploaded with the proposal.
   * A ceremony with `isQuality` and without a file uses the phase 1 file of the newest market.
   */
  begin(beginning: Beginning & { readonly plan?: Hex }, checkPowers?: (powers: Pick<Hosted, 'contributors'>) => void): Progress {
    const id = digestOf(beginning);
    if (this.#state?.beginning === id) return this.step.progressOf(id);
    if (this.#state !== null) throw ceremonyExists(say`This authority service hosts a different ceremony.`);
    return this.step.poll(id, async (watch) => {
      const { network } = this.#context.followed;
      const { isRehearsal, isQuality, plan } = beginning;
      const replaces = replacedKeysId(beginning, network);
      const common = { beginning: id, plan, replaces, isRehearsal, isQuality, isClosed: false, outcome: [], accepted: {} };
      if (beginning.powers !== null && plan === undefined) await this.takeUploads('operator', [beginning.powers]);
      const powers = beginning.powers ?? (isQuality && network.markets.at(-1)?.ceremony?.powers);
      if (powers) {
        const second = await this.#secondPhase({ isRehearsal, isQuality, powers }, watch);
        checkPowers?.(second);
        return this.#save({ ...common, ...second });
      }
      const files = { constraints: (await circuitsOf(beginning)).map(({ path }) => path), out: await this.space.draft('powers') };
      const begun = await this.space.keep(files.out, await beginPowers(files, during(watch, say`Beginning phase 1`)));
      return this.#save({ ...common, phase: 1, powers: begun, first: [], keys: [], contributors: [] });
    });
  }

  /** Gives `member` the next turn to contribute, and returns the token for its uploads. */
  lendTurn(member: Hex): { token: Hex; ceremony: Hosted } {
    const state = this.#requireState();
    if (state.isClosed) throw ceremonyNotOpen();
    const wait = say`Wait until the operator finishes this phase.`;
    if (member in state.accepted) throw contributionRefused(say`You have already contributed to this phase.`, wait);
    if (Object.keys(state.accepted).length >= CONTRIBUTIONS_MAX)
      throw contributionRefused(say`This phase has reached its limit of ${CONTRIBUTIONS_MAX} contributions.`, wait);
    this.step.requireIdle();
    const token = this.turn.take(member);
    this.#context.log({ event: 'ceremony-turn-lent', data: { member } });
    return { token, ceremony: hostedSchema.parse(state) };
  }

  /** Writes a chunk of an upload at `offset`, and discards any bytes after the chunk. Safe to repeat. */
  receive(token: string, position: number, offset: number, chunk: Uint8Array): Promise<void> {
    return this.#uploading(async () => {
      this.turn.requireToken(token);
      // After an interruption, a request that the client has given up can still arrive. It must not discard the later chunks.
      const last = this.#lastChunks.get(position);
      if (last?.token === token && offset < last.offset) return;
      this.#lastChunks.set(position, { token, offset });
      this.turn.extend();
      const path = await this.space.draft(`upload-${position}`);
      await writing(path, async () => {
        await appendFile(path, '');
        await truncate(path, offset);
        await appendFile(path, chunk);
      });
    });
  }

  /** Accepts a member's uploaded files if they consist of the ceremony's latest files plus exactly one valid contribution. */
  accept(member: Hex, files: CeremonyFile[]): Progress {
    const state = this.#requireState();
    const id = digestOf([member, files]);
    if (state.accepted[member] === id) return this.step.progressOf(id);
    if (!this.step.has(id)) this.turn.requireHolder(member);
    return this.step.poll(id, async (watch) => {
      try {
        const latest = state.phase === 1 ? [state.powers] : state.keys;
        const [, qualityPart] = partsOf(state);
        if (!growByOneContribution([...latest, ...(qualityPart?.keys ?? [])], files)) throw staleUpload();
        await this.takeUploads(member, files);
        const next = await this.#extend(state, files.slice(0, latest.length), watch);
        const quality = qualityPart ? await this.#extend(qualityPart, files.slice(latest.length), watch) : state.quality;
        await this.#save({ ...state, ...next, quality, accepted: { ...state.accepted, [member]: id } });
      } catch (error) {
        await this.clear();
        throw error;
      }
    });
  }

  /** Checks that `files` add one contribution to a part of the ceremony, and returns the fields of that part that can change. */
  async #extend(part: Hosted, files: CeremonyFile[], watch: CeremonyWatch) {
    const { powers, keys } = part.phase === 1 ? { ...part, powers: files[0] as CeremonyFile } : { ...part, keys: files };
    const { contributors, outcome } = await checkFiles(this.space, { ...part, powers, keys }, watch);
    if (contributors.at(-1)?.phase !== part.phase || !isDeepStrictEqual(contributors.slice(0, -1), part.contributors)) throw staleUpload();
    return { powers, keys, contributors, outcome };
  }

  /** Whether the step that ends the open phase has begun. */
  get isClosing(): boolean {
    return this.step.has(`close-${this.#state?.phase}`);
  }

  /** Ends a phase, even during a member's turn. After phase 1, phase 2 begins. */
  close(phase: 1 | 2): Progress {
    const state = this.#requireState();
    const id = `close-${phase}`;
    if (state.phase !== phase || state.isClosed) return this.step.progressOf(id);
    if (state.contributors.at(-1)?.phase !== phase)
      throw new AppError('CEREMONY_EMPTY', {
        what: say`No member has contributed to phase ${phase} yet.`,
        consequence: 'The phase stays open.',
        remedy: 'Ask the members to contribute, then finish the phase.',
      });
    return this.step.poll(id, async (watch) => {
      this.turn.end();
      if (phase === 2) return this.#save({ ...state, isClosed: true });
      const files = { latest: await this.space.fetch(state.powers, watch), out: await this.space.draft('powers') };
      const powers = await this.space.keep(files.out, await preparePowers(files, during(watch, say`Preparing phase 2`)));
      return this.#save({ ...state, ...(await this.#secondPhase({ ...state, powers }, watch)), accepted: {} });
    });
  }

  async cancel(): Promise<void> {
    await this.step.cancel();
    await this.#save(null);
  }

  stop(): Promise<void> {
    return this.step.cancel();
  }

  hasChecked(id: Hex): boolean {
    return this.#checked.some((proposal) => proposal.id === id);
  }

  async keepChecked(id: Hex, files: CeremonyFile[]): Promise<void> {
    const checked = [...this.#checked, { id, files }].slice(-CHECKED_MAX);
    await this.#context.documents.save(checkedDocument, { version: 1, checked });
    this.#checked = checked;
  }

  /** Deletes the files that no ceremony, proposal or market needs. */
  clear(): Promise<void> {
    return this.space.clear([
      ...filesOf(this.#state),
      ...this.#plannedFiles(),
      ...this.#checked.flatMap(({ files }) => files),
      ...servedFiles(this.#context.followed.network),
    ]);
  }

  /** Computes the first keys. If the network has a key for quality tests, that key is replaced together with the market's. */
  async #secondPhase(origin: Origin, watch: CeremonyWatch) {
    const { keys, contributors } = await makeFirstKeys(this.space, origin, watch);
    const phase = { phase: 2 as const, powers: origin.powers, first: keys, keys, contributors };
    if (origin.isQuality) return { ...phase, program: await this.#keepProgram() };
    if (origin.isRehearsal || this.#context.followed.network.quality === undefined) return phase;
    const quality = await makeFirstKeys(this.space, { ...origin, isQuality: true }, watch);
    return { ...phase, first: [...keys, ...quality.keys], quality: { ...quality, outcome: [] }, program: await this.#keepProgram() };
  }

  /** Copies the witness program of the circuit `quality` into the workspace, from which the others download it. */
  async #keepProgram(): Promise<CeremonyFile> {
    const { witnessCalculator } = await circuitArtifacts(QUALITY_CIRCUIT);
    const draft = await this.space.draft('program');
    await writing(draft, () => copyFile(witnessCalculator.path, draft));
    return this.space.keep(draft, witnessCalculator);
  }

  /** Ends the turn of `holder`, and stores its uploads under their hashes. */
  takeUploads(holder: string, files: readonly CeremonyFile[]): Promise<void> {
    this.turn.end(holder);
    return this.#uploading(async () => {
      for (const [position, file] of files.entries()) {
        const path = await this.space.draft(`upload-${position}`);
        if (!existsSync(path) || (await stat(path)).size !== file.bytes || (await sha256OfFile(path)) !== file.sha256)
          throw new AppError('CEREMONY_UPLOAD_DAMAGED', {
            what: 'An uploaded file is incomplete or damaged.',
            consequence: 'Your files were not accepted.',
            remedy: 'Repeat the step.',
          });
        await this.space.keep(path, file);
      }
    });
  }

  async #save(state: State | null): Promise<void> {
    await this.#context.documents.save(stateDocument, { version: 1, state });
    this.#stored = state;
    this.turn.end();
    await this.clear();
  }

  #requireState(): State {
    if (this.#state === null) throw ceremonyNotOpen();
    return this.#state;
  }
}

function filesOf(state: State | null): CeremonyFile[] {
  if (state === null) return [];
  return [state.powers, ...state.first, ...partsOf(state).flatMap(({ keys }) => keys), ...(state.program ? [state.program] : [])];
}

function staleUpload(): AppError {
  return contributionRefused(
    say`The uploaded files must contain exactly one more contribution than the latest files of the ceremony.`,
    say`Contribute again.`,
  );
}

/**
 * Returns whether each file in `next` is larger than its counterpart in `latest`, by at most the maximum size of one contribution.
 * This check rejects a phase 1 file that is valid, but was made for circuits of a different size.
 */
function growByOneContribution(latest: readonly CeremonyFile[], next: readonly CeremonyFile[]): boolean {
  const added = latest.map(({ bytes }, at) => (next[at]?.bytes ?? 0) - bytes);
  return next.length === latest.length && added.every((bytes) => bytes > 0 && bytes <= CONTRIBUTION_BYTES_MAX);
}
