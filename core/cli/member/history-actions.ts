/**
 * Implements the commands that show a member's past and pending actions.
 * `vouchsafe activity` lists the events of one offer, and `history` those of all the member's trades.
 * `people` lists and names other members, and `outbox` lists the transactions that are not yet recorded on the chain.
 * `queue` lists or cancels work that was started while the network was unreachable, and is sent once the connection is back.
 */

import { resolve } from 'node:path';
import { roundedCoins } from '../../base/coins.ts';
import { english } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { suppliedMachineName } from '../../features/fleets/operations/invited-fleets.ts';
import { type ActivityView, activityKind, kindLabel } from '../../program/operations/history.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { addressArgument, argumentInvalid, offerIdArgument, wholeNumber } from '../input/arguments.ts';
import { rolesText } from '../input/role-names.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { addEntries, addResult, formatMs, formatSeconds, print } from '../output/output.ts';
import { type PartyNames, partiesOf, partyNames } from '../output/party-names.ts';
import { warnIfStale } from '../output/stale-index.ts';
import { offerFields, partyNameFields } from '../trades/trade-fields.ts';
import { describeNextStep, stateLabel } from '../trades/trade-text.ts';

interface ListOptions extends HomeOptions {
  readonly search?: string;
  readonly offset?: string;
  readonly limit?: string;
}

function parsePage({ search, offset, limit }: ListOptions) {
  return {
    search,
    offset: offset === undefined ? undefined : wholeNumber(offset, '--offset'),
    limit: limit === undefined ? undefined : wholeNumber(limit, '--limit'),
  };
}

export async function showActivity(typed: string, options: HomeOptions): Promise<void> {
  await withMember(options, async (call) => {
    const offerId = String(offerIdArgument(typed));
    const events = await call('activity.offer', { offerId });
    if (events === null) throw argumentInvalid(`there is no offer ${typed} on the chain`);
    const offer = await call('offer.get', { offerId, everybody: true });
    addResult('activity', offerFields(offer));
    addResult('activity', partyNameFields(offer, await partyNames(call, partiesOf(offer))));
    addResult('activity', { events });
    for (const { event, blockNumber, transactionHash } of events)
      print(`block ${String(blockNumber).padStart(6)}  ${event.padEnd(22)}  ${transactionHash}`);
    const { pseudonyms } = await call('identity.stored', {});
    const isOwn = (party: string) => pseudonyms.some(({ address }) => address === party);
    const side = isOwn(offer.owner) ? 'owner' : 'buyer';
    print(`now: ${stateLabel(offer.sale?.state ?? 'none')}`);
    if (isOwn(offer.owner) || isOwn(offer.consumer)) print(describeNextStep(offer, side, await call('offer.trust', {}), options.home));
  });
}

export async function listHistory(options: ListOptions & { readonly kind?: string }): Promise<void> {
  const kind = activityKind.optional().safeParse(options.kind === 'request' ? 'requirement' : options.kind);
  const kinds = activityKind.options.map(kindLabel).join(', ');
  if (!kind.success) throw argumentInvalid(`--kind takes one of ${kinds}, not "${options.kind}"`);
  const asked = { ...parsePage(options), kind: kind.data };
  await withMember(options, async (call) => {
    const { items } = await call('activity.list', asked);
    const others = items.flatMap(({ other }) => other?.address ?? []);
    const names = await partyNames(call, others);
    const supplies = items.some(({ listingId }) => listingId !== undefined) ? await call('supply.list', {}) : [];
    const entries = items.map((item) => ({
      ...item,
      title: titleOf(item),
      machine: suppliedMachineName(supplies, item.listingId) ?? null,
    }));
    addEntries('history list', entries);
    for (const item of entries) print(historyLine(item, names));
    for (const { reference, fleet } of supplies)
      print(
        `Periods that are sent without a trade are not listed here. For all periods of "${fleet}", run: ${command(`fleet supplied sent ${shellWord(reference)}`, options.home)}`,
      );
    if (items.length === 0) print('No events.');
    await warnIfStale(call);
  });
}

const titleOf = ({ words, datasetName }: ActivityView) => words?.title || datasetName;

function historyLine(item: ActivityView & { readonly machine: string | null }, names: PartyNames): string {
  const { atSeconds, step, offerId, requestId, datasetId, other, moved, isFree } = item;
  const title = item.machine ?? titleOf(item);
  const parts = [
    formatSeconds(atSeconds),
    step.padEnd(16),
    offerId === null ? (requestId ?? datasetId) : `offer ${offerId}`,
    title && `"${title}"`,
    item.periodFromMs !== undefined && `period from ${formatMs(item.periodFromMs)}`,
    item.isKeyTrade && 'a key, no readings',
    other && names.privateLabel(other.address) && `with ${names.label(other.address)}`,
    isFree ? 'free' : moved && `${moved.how} ${roundedCoins(moved.wei)} coins`,
  ];
  return parts.filter(Boolean).join('  ').trimEnd();
}

export async function exportHistory(file: string, options: HomeOptions): Promise<void> {
  await withMember(options, (call) => call('activity.export', { path: resolve(file) }));
  addResult('history export', { file });
  print(`The history is saved as ${file}`);
}

export async function listPeople(options: ListOptions): Promise<void> {
  const asked = parsePage(options);
  await withMember(options, async (call) => {
    const { items } = await call('person.list', asked);
    addEntries('people list', items);
    for (const { address, name, confirmedName, mine, roles, trades } of items) {
      const parts = [address, rolesText(roles).padEnd(14), `${trades} ${trades === 1 ? 'trade' : 'trades'}`];
      print(
        [...parts, confirmedName && `${confirmedName} (confirmed name)`, name && `"${name}"`, mine && '(yours)'].filter(Boolean).join('  '),
      );
    }
    if (items.length === 0) print('Nobody.');
    await warnIfStale(call);
  });
}

/** Gives an address a private name, which is stored only in this home. Without `typed`, removes the name. */
export async function namePerson(typedAddress: string, typed: string | undefined, options: HomeOptions): Promise<void> {
  const address = addressArgument(typedAddress);
  const name = visibleLine(typed ?? '').trim();
  if (name.length > 80) throw argumentInvalid('a name has at most 80 characters');
  await withMember(options, (call) => call('person.name', { address, name }));
  addResult('people name', { address, name: name || null });
  print(name === '' ? `You have removed your name for ${address}.` : `${address} is named "${name}". Only this home knows the name.`);
}

export async function listOutbox(options: HomeOptions): Promise<void> {
  const steps = await withMember(options, (call) => call('outbox.list', {}));
  addEntries('outbox', steps);
  for (const { name, state, since } of steps) print(`${state.padEnd(7)}  since ${formatMs(since)}  ${kindLabel(name)}`);
  print(steps.length === 0 ? 'No step is waiting.' : `To finish these steps, run: ${command('run', options.home)}`);
}

export async function listQueue(options: HomeOptions): Promise<void> {
  const entries = await withMember(options, (call) => call('queue.list', {}));
  addEntries('queue list', entries);
  for (const { id, state, kind, sinceMs, title, error } of entries) {
    print(`${id}  ${state.padEnd(7)}  since ${formatMs(sinceMs)}  ${kind}  ${visibleLine(title)}`);
    if (error !== null) print(`  ${visibleLine(english(error.what))}`);
  }
  print(
    entries.length === 0 ? 'Nothing is queued.' : `Queued work is sent when you are online and this runs: ${command('run', options.home)}`,
  );
}

export async function cancelQueued(id: string, options: HomeOptions): Promise<void> {
  const entry = await withMember(options, (call) => call('queue.cancel', { id }));
  addResult('queue cancel', entry);
  print(`The ${entry.kind} is cancelled, and will not be sent.`);
}
