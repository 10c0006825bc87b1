/** Loads and prints the answer to "Who has this data?" for `dataset show`. */

import type { Call } from '../../platform/member/work/member-context.ts';
import { audienceOf, type DisclosureView, factsDisclosedBy, type HolderView } from '../../program/operations/holders.ts';
import { formatMs } from '../output/output.ts';
import { partyNames } from '../output/party-names.ts';
import { describePrice } from '../output/price-text.ts';

const audiences = { members: 'every member', link: 'members with the link', operator: 'the operator' };

export async function loadHolders(call: Call, datasetId: string) {
  const { recipients, onOffer, unsold, disclosed } = await call('dataset.holders', { datasetId });
  const members = [...recipients, ...onOffer, ...unsold].flatMap(({ member }) => member ?? []);
  const names = members.length === 0 ? undefined : await partyNames(call, members);
  const linesOf = (heading: string, list: readonly HolderView[], empty: string) => [
    list.length === 0 ? `${heading}: ${empty}` : `${heading}:`,
    ...list.flatMap((holder) => holderLines(holder, holder.member && `${holder.member}, ${names?.label(holder.member)}`)),
  ];
  return {
    recipients,
    onOffer,
    unsold,
    disclosed,
    lines: [
      ...linesOf('Who has this data', recipients, 'nobody'),
      ...linesOf('On offer now', onOffer, 'nothing'),
      ...(unsold.length === 0 ? [] : linesOf('Got an offer without buying, and could read the data if the operator helps', unsold, '')),
      ...(disclosed.length === 0 ? [] : linesOf('Who else can read something', disclosed, '')),
    ],
  };
}

function holderLines(holder: HolderView | DisclosureView, member: string | null): string[] {
  const { offerId, listingId, shareId, state, title, version, partName, columns, hasOriginal, period, atMs, price, terms } = holder;
  const how = shareId
    ? `share ${shareId}`
    : offerId
      ? `offer ${offerId} (${state === 'none' ? 'not sent yet' : state})`
      : `listing ${listingId}`;
  const facts = {
    to: 'step' in holder ? audiences[audienceOf(holder)] : member,
    [shareId ? 'partner' : 'title']: title,
    version: partName === null ? version : `${version}, in "${partName}"`,
    columns: `${columns?.join(', ') ?? 'unknown'}${hasOriginal ? '; with the original file' : ''}`,
    period: period && `${formatMs(period.firstMs)} to ${formatMs(period.lastMs)}`,
    date: atMs && formatMs(atMs),
    price: price && describePrice(price),
    ...('step' in holder
      ? { shows: factsDisclosedBy(holder.step, holder.preview).join(', ').replaceAll('-', ' ') }
      : { 'terms of use': terms === null ? 'none specified' : (terms.licence ?? terms.hash), preview: holder.preview ?? null }),
  };
  const heading = 'step' in holder ? `${holder.step}${state === 'ended' ? ' (ended)' : ''}` : how;
  return [`  ${heading}`, ...Object.entries(facts).flatMap(([label, value]) => (value === null ? [] : `    ${label}: ${value}`))];
}
