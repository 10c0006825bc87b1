/** Implements `vouchsafe requirement ...`. */
import { notNeeded, trading } from './trade-words.ts';
import { type HomeOptions, withParticipant } from './unlock.ts';
import * as version1 from './version-1/commands.ts';

const version2 = () => import('./request-actions.ts');

/** Options that describe a requirement for one column. */
interface RequirementOptions {
  readonly file?: string;
  readonly title?: string;
  readonly column?: string;
  readonly unit: string;
  readonly scale?: string;
  readonly width?: string;
  readonly between?: readonly string[];
  readonly mean?: readonly string[];
  readonly minRows: string;
  readonly keyword: readonly string[];
  readonly timeFrom?: string;
  readonly timeTo?: string;
  readonly minDays: string;
}

export interface PublishOptions extends HomeOptions, RequirementOptions {
  readonly price: string;
  readonly offers?: string;
  readonly bond?: string;
  readonly days: string;
  readonly exclusiveUntil?: string;
  readonly grantHours?: string;
  readonly deliverHours?: string;
  readonly confirmHours?: string;
  readonly pseudonym: string;
}

/** Publishes a request. */
export async function publish(options: PublishOptions): Promise<void> {
  await trading(options, async (participant) => (await version2()).publish(participant, options));
}

/** Resumes publishing a request. */
export async function goOn(requestId: string, options: HomeOptions): Promise<void> {
  await trading(options, async (participant, call) => {
    if (await version1.continueRequest(call, requestId)) return;
    await (await version2()).goOnPublishing(participant, requestId, options.home);
  });
}

/** Lists the member's own requests. */
export async function list(options: HomeOptions): Promise<void> {
  await withParticipant(options, (participant, call) =>
    version1.listRequests(call, options.home, async () => (await version2()).list(participant, options.home)),
  );
}

/** Lists the open requests of all buyers. */
export async function listOpen(options: HomeOptions): Promise<void> {
  await trading(options, async (participant) => (await version2()).listOpen(participant, options.home));
}

/** Lists the offers for a request. */
export async function listOffers(requestId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (participant, call) => {
    if (await version1.listOffersFor(call, requestId, options.home)) return;
    await (await import('./buying-actions.ts')).listOffers(participant, requestId, options.home);
  });
}

/** Reports that a request needs no funding. The command exists so that older scripts keep working. */
export async function fund(options: HomeOptions): Promise<void> {
  await trading(options, async () => notNeeded('requirement fund is not needed: the price is locked when you buy.'));
}

/** Refunds the buyer's unspent coins that are still locked for a version 1 request. */
export async function reclaim(requestId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (_, call) => {
    if (!(await version1.reclaim(call, requestId))) notNeeded('requirement reclaim is not needed: a request locks no money.');
  });
}
