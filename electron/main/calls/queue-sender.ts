/**
 * Sends the shares (data for one invited partner) and listings (datasets for sale) that a user has queued while the network was unreachable
 * (docs/spec/background-work.md). The queue is stored by the vault, the process that holds the profile's keys, which reports when the network is
 * back. The main process does the sending, because an entry may also need the profile's background process, the delegate. In the code,
 * `homes` gives access to both processes.
 */
import { z } from 'zod';
import type { ErrorCode } from '../../../core/base/error-codes/index.ts';
import type { QueuedListing, QueuedShare, SaleOutcome } from '../../../core/features/shares/operations/queue.ts';
import { isListed, requireAgreedPlan, requireSameListing } from '../../../core/features/shares/queue/agreement.ts';
import { type CallContext, viewOfError } from '../../../core/platform/hosting/link.ts';
import type { ResponseOf } from '../../../core/platform/operations/table.ts';
import { transientErrors } from '../../../core/platform/rules/messages/service-ports.ts';
import type { Tasks } from '../services/tasks.ts';
import { addListing, type HomePorts, homesOf, inHomeOfShare, ownListings, type SellingHomes } from './sale-calls.ts';

type QueueEntry = NonNullable<ResponseOf<'queue.take'>>;

/** Taking an entry from the queue and recording its outcome (settling it) must finish even if the user cancels the task. */
const uncancellable: CallContext = { signal: new AbortController().signal, onProgress: () => undefined };
/**
 * Error codes which mean that the app was locked or a process ended in the middle of an attempt.
 * The share or listing may already have been signed, so the next attempt must check for that.
 */
const interruptions: readonly ErrorCode[] = ['CANCELLED', 'LOCKED', 'SERVICE_ENDED'];

export class QueueSender {
  readonly #ports: HomePorts;
  readonly #tasks: Tasks;
  readonly #busyProfiles = new Set<string>();

  constructor(ports: HomePorts, tasks: Tasks) {
    this.#ports = ports;
    this.#tasks = tasks;
  }

  /** Sends the entries in order, and never throws. The vault reports them again until each is settled. */
  async send(profile: string, ids: unknown): Promise<void> {
    if (this.#busyProfiles.has(profile)) return;
    this.#busyProfiles.add(profile);
    const { vault } = homesOf(this.#ports, profile, uncancellable);
    try {
      for (const id of z.array(z.string()).parse(ids)) {
        const taken = await vault('queue.take', { id });
        if (taken !== null) await vault('queue.settle', { id, outcome: await this.#attempt(profile, taken) });
      }
    } catch (error) {
      this.#ports.log(`the queue was not sent: ${viewOfError(error).code}`);
    } finally {
      this.#busyProfiles.delete(profile);
    }
  }

  /**
   * Tries to send one entry, as a task that shows its progress. The user can cancel that task until the listing is signed.
   * `isRepeated` means that an earlier attempt was interrupted, and may already have signed it.
   */
  async #attempt(profile: string, { decision, title, isRepeated }: QueueEntry): Promise<SaleOutcome> {
    const kind = `${decision.kind}.add` as const;
    const work = async (context: CallContext) => {
      const homes = homesOf(this.#ports, profile, context);
      const send = () =>
        decision.kind === 'share' ? sendShare(homes, decision.request) : sendListing(homes, decision.request, isRepeated);
      try {
        return { outcome: await send() };
      } catch (failure) {
        const error = viewOfError(failure);
        const isInterrupted = interruptions.includes(error.code);
        if (context.signal.aborted || !(isInterrupted || transientErrors.includes(error.code))) throw failure;
        return { isQueued: true, outcome: { state: isRepeated || isInterrupted ? 'sending' : 'queued', error } } as const;
      }
    };
    try {
      return (await this.#tasks.run({ kind, subject: title, about: null, cancellable: !isRepeated }, work)).outcome;
    } catch (failure) {
      const error = viewOfError(failure);
      return error.code === 'CANCELLED' ? { state: 'done' } : { state: 'failed', error };
    }
  }
}

async function sendShare(homes: SellingHomes, { plan, admits: _, with: partner, ...choice }: QueuedShare): Promise<SaleOutcome> {
  // `plan` is the summary of the share that the user agreed to. Check that it still holds before the delegate gets any data or coins.
  const planner = choice.datasetId === undefined ? homes.delegate : homes.vault;
  requireAgreedPlan(plan, await planner('share.plan', choice));
  // A dataset never changes, so one check is enough.
  // A machine's source can get new sensors at any moment, so we pass on the agreed plan, and `share.make` checks it again.
  const request = { ...choice, with: partner, ...(choice.datasetId === undefined && { agreed: plan }) };
  const { shareId } = await inHomeOfShare(homes, choice, (home) => home('share.make', request));
  return { state: 'sent', shareId };
}

/**
 * Publishes a queued listing, unless an interrupted attempt has already done so.
 * Throws if the dataset's current listing is not the one that the user meant to replace.
 */
async function sendListing(homes: SellingHomes, queued: QueuedListing, isRepeated: boolean): Promise<SaleOutcome> {
  const { replaces, ...request } = queued;
  const currentListing = (await ownListings(homes, { datasetId: request.datasetId })).items[0]?.priced;
  if (isRepeated && isListed(queued, currentListing)) return { state: 'done' };
  requireSameListing(replaces, currentListing);
  // An entry of 0.7.0 omits the preview in order to remove it.
  await addListing(homes, { preview: null, ...request });
  return { state: 'done' };
}
