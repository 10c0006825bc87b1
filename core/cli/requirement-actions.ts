/** Implements `vouchsafe requirement ...`. */
import { AppError } from '../base/app-error.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { offersFor, requirements } from '../version-1/buying.ts';
import type { RequirementDocument } from '../version-1/requirement-document.ts';
import { reclaimEscrow } from '../version-1/trade-steps.ts';
import { id32 } from './arguments.ts';
import { offerView } from './json-views.ts';
import { addEntries, addResult, print } from './output.ts';
import { byVersion, notNeeded, trading } from './trade-words.ts';
import { command, turnOf } from './turns.ts';
import type { HomeOptions } from './unlock.ts';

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
  await trading(options, async (participant) => {
    const old = (await requirements(participant)).find((work) => work.requestId === requestId.toLowerCase());
    if (old === undefined) return (await version2()).goOnPublishing(participant, requestId, options.home);
    if (old.state !== 'published')
      throw new AppError('REQUIREMENT_OUTDATED', {
        what: 'This request was drafted before the network was upgraded, so it cannot be finished.',
        consequence: 'Nothing was sent.',
        remedy: 'Publish a new request with `vouchsafe requirement publish`.',
      });
    addResult({ requestId: old.requestId, state: old.state, block: old.publishedInBlock });
    print(`Published in block ${old.publishedInBlock}, before the network was upgraded. To get new offers, publish a new request.`);
  });
}

/** Lists the member's own requests. */
export async function list(options: HomeOptions): Promise<void> {
  const first = async (participant: Participant) => {
    const all = await requirements(participant);
    addEntries(all.map(({ requestId, state, document }) => ({ requestId, state, requirement: document })));
    if (all.length === 0)
      print(
        `No request yet. Publish one with: ${command('requirement publish --column NAME --between LOW HIGH --price COINS', options.home)}`,
      );
    for (const { requestId, state, document } of all) print(`${requestId}  ${state.padEnd(9)}  ${sentence(document)}`);
  };
  await byVersion(options, first, async (participant) => (await version2()).list(participant, options.home), 'all');
}

/** Lists the open requests of all buyers. */
export async function listOpen(options: HomeOptions): Promise<void> {
  await trading(options, async (participant) => (await version2()).listOpen(participant, options.home));
}

/** Lists the offers for a request. */
export async function listOffers(requestId: string, options: HomeOptions): Promise<void> {
  const first = async (participant: Participant) => {
    const found = await offersFor(participant, id32(requestId, 'request'));
    addEntries(found.map((offer) => offerView(offer.offerId, offer)));
    if (found.length === 0) print('No offer yet: waiting for owners.');
    for (const offer of found) {
      print(`${offer.offerId}  ${offer.state}, ${offer.provedRows} rows proved by ${offer.owner}`);
      print(`  ${turnOf(offer, String(offer.offerId), 'consumer', options.home)}`);
    }
  };
  await byVersion(
    options,
    first,
    async (participant) => (await import('./buying-actions.ts')).listOffers(participant, requestId, options.home),
    {
      kind: 'requirement',
      id: requestId,
    },
  );
}

/** Reports that a request needs no funding. The command exists so that older scripts keep working. */
export async function fund(options: HomeOptions): Promise<void> {
  await trading(options, async () => notNeeded('requirement fund is not needed: the price is locked when you buy.'));
}

/** Refunds the buyer's unspent coins that are still locked for a version 1 request. */
export async function reclaim(requestId: string, options: HomeOptions): Promise<void> {
  const first = async (participant: Participant) => {
    const { blockNumber } = await reclaimEscrow(participant, id32(requestId, 'request'));
    addResult({ block: blockNumber });
    print(`reclaim: final in block ${blockNumber}`);
  };
  await byVersion(options, first, async () => notNeeded('requirement reclaim is not needed: a request locks no money.'), {
    kind: 'requirement',
    id: requestId,
  });
}

/** Describes a version 1 requirement in one sentence. */
function sentence(document: RequirementDocument): string {
  const columns = document.columns.map((column) =>
    column.type === 'number'
      ? `every ${column.name}${column.unit ? ` (${column.unit})` : ''}, to ${column.scale} decimal places, between ${column.between[0]} and ${column.between[1]}${column.mean ? ` with a mean between ${column.mean[0]} and ${column.mean[1]}` : ''}`
      : `every ${column.name} is ${column.equals}`,
  );
  const keywords = document.keywords.length > 0 ? `, about ${document.keywords.join(', ')}` : '';
  const time = document.time ? `, from ${document.time.from} to ${document.time.to}` : '';
  return `${columns.join(' and ')}, at least ${document.minRows} ${document.minRows === 1 ? 'row' : 'rows'}${time}${keywords}`;
}
