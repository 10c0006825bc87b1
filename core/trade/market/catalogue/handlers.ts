/**
 * Handles the operations on the catalogue, in which owners describe their datasets for buyers, and on the terms of use that owners attach
 * to datasets. It also serves the statistics about earlier requests, prices and trades that help a buyer decide.
 */

import type { Hex } from '../../../base/bytes.ts';
import { visibleText } from '../../../base/visible-text.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import { pastTrades } from '../../../platform/member/membership/names/past-trades.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import { matches, pageOf } from '../../../platform/operations/page.ts';
import { PAGE_ENTRIES } from '../../../platform/rules/market/catalogue.ts';
import { requireDataset } from '../../datasets/datasets.ts';
import { attachTerms, termsOfDataset, termsText, termsView } from '../../datasets/terms-of-use.ts';
import { entryTexts } from '../../operations/catalogue.ts';
import { pastPrices, pastRequests } from '../requests/past-requests.ts';
import { type ListedDataset, listDataset, ownEntryContent, proposedEntryContent, readCatalogue, unlistDataset } from './entries.ts';

/**
 * How long the app gets a long catalogue from memory. Storage nodes do not announce changes, and send such a catalogue page by page.
 * This time is shorter than the interval at which the app reloads it.
 */
const CACHE_MS = 50_000;

/** `searchedNames` returns the names under which the search finds owners. */
export function catalogueHandlers(
  member: MemberContext,
  searchedNames: (member: MemberContext) => Promise<ReadonlyMap<string, string>>,
): Handlers<'catalogue.' | 'terms.' | 'market.requests' | 'market.prices' | 'market.pastTrades'> {
  const { openHome } = member;
  /**
   * These operations need a network that has been upgraded.
   * Before that upgrade, only command-line calls are refused, because the app still shows these screens.
   */
  const refuseCommandBeforeUpgrade = ({ checksStrictly }: CallContext) => checksStrictly && requireUpgraded(openHome);
  let cached: { readonly entries: readonly ListedDataset[]; readonly untilMs: number } | undefined;
  const readCachedCatalogue = async ({ readsFresh }: CallContext) => {
    if (!readsFresh && cached !== undefined && openHome.clock.nowMs() < cached.untilMs) return cached.entries;
    const entries = await readCatalogue(openHome);
    cached = entries.length > PAGE_ENTRIES ? { entries, untilMs: openHome.clock.nowMs() + CACHE_MS } : undefined;
    return entries;
  };
  const applyChange = <Result>(context: CallContext, work: () => Promise<Result>) => {
    refuseCommandBeforeUpgrade(context);
    // Notify the windows even after a failure, because the change may have reached some storage nodes.
    return work().finally(() => {
      cached = undefined;
      member.changed('catalogue');
    });
  };

  return {
    'catalogue.list': async ({ search, datasetId, owner, ...page }, context) => {
      const names = search ? await searchedNames(member) : undefined;
      const found = (await readCachedCatalogue(context)).filter(
        (entry) =>
          (datasetId === undefined || entry.datasetId === datasetId) &&
          (owner === undefined || entry.owner === owner) &&
          (!search || matches(search, ...entryTexts(entry), names?.get(entry.owner) ?? entry.owner.slice(2, 6))),
      );
      const { items, total } = pageOf(found, page);
      return { items: items.map(withTerms), total };
    },
    'catalogue.own': async ({ datasetId }) => {
      const content = await ownEntryContent(openHome, datasetId as Hex);
      return content && withTerms(content);
    },
    'catalogue.proposal': async ({ datasetId }, { signal }) =>
      withTerms(await proposedEntryContent(openHome, datasetId as Hex, { signal })),
    'catalogue.add': async ({ datasetId, title, keywords }, context) => {
      // Text that was pasted into a form can contain invisible characters.
      const chosen = {
        ...(keywords && { keywords: keywords.map(visibleText) }),
        ...(title !== undefined && { title: visibleText(title) }),
      };
      return withTerms(await applyChange(context, () => listDataset(openHome, datasetId as Hex, chosen, { signal: context.signal })));
    },
    'catalogue.remove': async ({ datasetId }, context) => {
      await applyChange(context, () => unlistDataset(openHome, datasetId as Hex));
      return {};
    },
    'terms.attached': async ({ datasetId }, context) => {
      refuseCommandBeforeUpgrade(context);
      await requireDataset(openHome, datasetId as Hex);
      return termsView(await termsOfDataset(openHome, datasetId as Hex));
    },
    'terms.attach': async ({ datasetId, text }, context) =>
      termsView(await applyChange(context, () => attachTerms(openHome, datasetId as Hex, text))),
    'terms.text': async ({ hash }) => ({ text: await termsText(openHome, hash as Hex) }),
    'market.requests': (query) => pastRequests(openHome, query),
    'market.prices': ({ words }) => pastPrices(openHome, words),
    'market.pastTrades': ({ owner }) => pastTrades(openHome, owner as Hex),
  };
}

function withTerms<Value extends { readonly terms: Hex | null }>({ terms, ...rest }: Value) {
  return { ...rest, terms: termsView(terms) };
}
