/** The entries of the command palette: screens, actions, feeds, sources, subscriptions, datasets, requests, people, settings and help. */

import { useQueries } from '@tanstack/react-query';
import {
  Activity,
  Cable,
  Cog,
  Database,
  Factory,
  FileCheck,
  FileSearch,
  ListChecks,
  ListTodo,
  Lock,
  type LucideIcon,
  Moon,
  PackageOpen,
  Repeat,
  ServerCog,
  Settings,
  Sun,
  UserRound,
} from 'lucide-react';
import { receivedName } from '../../core/features/listings/operations/listings.ts';
import { matches } from '../../core/platform/operations/page.ts';
import type { RoleName } from '../../core/platform/operations/shapes.ts';
import { call, useCall } from '../api/client.ts';
import { useOpenVerifier } from '../features/evidence/verifier.tsx';
import { useHelpEntries } from '../features/help/help.tsx';
import { useRequestTitle } from '../features/my-requests/request-text.ts';
import { useRequestText } from '../features/open-requests/request-text.tsx';
import { onlyRole } from '../features/people/only-role.ts';
import { hasSettingsPart, settingsTopics } from '../features/settings/topics.ts';
import { supplyOfFeed, useSupplies } from '../features/shares/use-shares.ts';
import { toastError, usePersonName } from '../ui/index.ts';
import { fleetMachineRoute, fleetRoute, routeOfFeed, sourceRoute, suppliedMachineRoute, supplyRoute } from './item-routes.ts';
import { operatorPath, screensFor } from './routes.tsx';
import { useSetUpEntries } from './set-up-entries.ts';
import { useApp } from './state.tsx';
import { hasText, useTexts } from './texts.ts';
import { useOperated, useSwitch, useTrader } from './trader.ts';

export interface SearchEntry {
  readonly label: string;
  /** This text is shown beside the label. The search looks at this text as well as the label. */
  readonly detail?: string;
  readonly icon: LucideIcon;
  /** A route to open, or a function to run. */
  readonly to: string | (() => void);
}

/** The palette's entries, grouped by section. A section's title has the text key `palette.<section>`. */
export type SearchSections = Readonly<Record<string, readonly SearchEntry[]>>;

/** Returns the entries for screens and actions. The palette lists them even if the search field is empty. */
export function useCommands(onTasks: () => void): SearchSections {
  const t = useTexts('app');
  const { profiles } = useApp();
  const trader = useTrader();
  const switching = useSwitch();
  const openVerifier = useOpenVerifier();
  const canOperate = useOperated().length > 0 && trader !== null;
  return {
    screens: screensFor(trader).map(({ name, path, icon }) => ({
      label: t(`screen.${name}`),
      ...(hasText('app', `screen.${name}.detail`) && { detail: t(`screen.${name}.detail`) }),
      icon,
      to: path,
    })),
    actions: [
      ...(trader?.roles.includes('owner') ? [{ label: t('action.import'), icon: Database, to: '/datasets/import' }] : []),
      ...(trader?.roles.includes('consumer') ? [{ label: t('action.require'), icon: FileSearch, to: '/requirements/new' }] : []),
      { label: t('action.verifyEvidence'), icon: FileCheck, to: openVerifier },
      { label: t('tasks.open'), icon: ListTodo, to: onTasks },
      { label: t('action.light'), icon: Sun, to: () => void call('app.settings', { theme: 'light' }).catch(toastError) },
      { label: t('action.dark'), icon: Moon, to: () => void call('app.settings', { theme: 'dark' }).catch(toastError) },
      ...profiles
        .filter(({ id }) => id !== trader?.id)
        .map(({ id, name }) => ({ label: t('action.profile', { name }), icon: UserRound, to: () => switching.to(id) })),
      ...(canOperate ? [{ label: t('action.operate'), icon: ServerCog, to: operatorPath }] : []),
      { label: t('lock'), icon: Lock, to: () => void call('lock.lock', {}).catch(toastError) },
    ],
  };
}

/**
 * Returns the entries that match `search`. The member's program searches its lists, and returns at most `limit` entries of each.
 * The operator gets only the entries for set-up, settings and help.
 */
export function useSearchResults(search: string, limit: number): { readonly sections: SearchSections; readonly isLoading: boolean } {
  const t = useTexts('settings');
  const people = useTexts('people');
  const trader = useTrader();
  const asked = { search, limit };
  const as = (role?: RoleName) => ({ enabled: search !== '' && trader !== null && (role === undefined || trader.roles.includes(role)) });
  let isAsking = false;
  const itemsOf = <Item>({ data, isFetching }: { data: { items: readonly Item[] } | undefined; isFetching: boolean }) => {
    isAsking ||= isFetching && data === undefined;
    return data?.items ?? [];
  };
  const datasets = itemsOf(useCall('dataset.list', { ...asked, withoutOfferParts: true }, as('owner')));
  const open = itemsOf(useCall('requirement.open', asked, as('owner')));
  const received = itemsOf(useCall('received.list', asked, as('consumer')));
  const mine = itemsOf(useCall('requirement.mine', asked, as('consumer')));
  const labels = { owner: people('role.owner'), consumer: people('role.consumer') };
  const persons = itemsOf(useCall('person.list', { ...asked, labels }, as()));
  const flows = useFeedResults(search);
  const setUp = useSetUpEntries().filter(({ label }) => matches(search, label));
  // Search the help last, because it matches almost any word.
  // Otherwise a quick Enter would open a help page before the member's own entries have loaded.
  const help = useHelpEntries(search, !isAsking && !flows.isLoading);
  const isLoading = isAsking || flows.isLoading || help.isLoading;
  const nameOf = usePersonName();
  const titleOf = useRequestTitle();
  const sentenceOf = useRequestText();
  const settings = Object.entries(settingsTopics)
    .filter(([part]) => hasSettingsPart(trader, part))
    .flatMap(([part, keys]) => {
      const entry = { label: t(`part.${part}`), icon: Settings, to: `/settings/${part}` };
      return [entry, ...keys.map((key) => ({ ...entry, label: t(key), detail: entry.label }))];
    })
    .filter(({ label, detail }: SearchEntry) => matches(search, label, detail));
  if (trader === null) return { sections: { setUp, settings, help: help.entries }, isLoading };
  const namesOf = (columns: readonly { readonly name: string }[]) => columns.map(({ name }) => name).join(', ');
  const sections = {
    ...flows.sections,
    datasets: [
      ...datasets.map(({ datasetId, name, fileName, columns }) => ({
        label: name,
        detail: `${fileName} · ${namesOf(columns)}`,
        icon: Database,
        to: `/datasets/${datasetId}`,
      })),
      ...received.map((data) => ({
        label: receivedName(data),
        detail: namesOf(data.columns),
        icon: PackageOpen,
        to: `/received/${data.offerId}`,
      })),
    ],
    requests: [...mine, ...open.map(({ requirement }) => requirement).filter((request) => !request.mine)].map((request) => ({
      label: titleOf(request.words),
      detail: sentenceOf(request.words),
      icon: request.mine ? FileSearch : ListChecks,
      to: `/${request.mine ? 'requirements' : 'open-requirements'}/${request.requestId}`,
    })),
    people: persons
      .filter((person) => !person.mine)
      .map((person) => ({ label: nameOf(person.address, onlyRole(person)), icon: UserRound, to: `/people/${person.address}` })),
    setUp,
    settings,
    help: help.entries,
  };
  return { sections, isLoading };
}

/** Finds feeds, sources, fleets, machines and subscriptions. Their lists are short, and load once when the palette opens. */
function useFeedResults(search: string): { readonly sections: SearchSections; readonly isLoading: boolean } {
  const trader = useTrader();
  const as = (role: RoleName) => ({ enabled: trader !== null && trader.delegate !== null && trader.roles.includes(role) });
  const feeds = useCall('feed.list', {}, as('owner'));
  const sources = useCall('source.list', {}, as('owner'));
  const subscriptions = useCall('subscription.list', { withoutFleets: true }, as('consumer'));
  const fleets = useCall('fleet.list', {}, as('consumer'));
  const supplies = useSupplies().all;
  const ownFeeds = feeds.data?.filter((feed) => !supplyOfFeed(supplies, feed));
  const machines = useMachineEntries(search === '' ? [] : (fleets.data ?? []));
  const found = <Item>(items: readonly Item[] | undefined, entryOf: (item: Item) => SearchEntry) =>
    (items ?? []).map(entryOf).filter(({ label, detail }) => matches(search, label, detail));
  return {
    sections: {
      feeds: found(ownFeeds, (feed) => ({
        label: feed.name,
        detail: feed.columns.map(({ title }) => title).join(', '),
        icon: Activity,
        to: routeOfFeed(feed),
      })),
      sources: found(sources.data, ({ name, address }) => ({ label: name, detail: address, icon: Cable, to: sourceRoute(name) })),
      fleets: [
        ...found(fleets.data, ({ name }) => ({ label: name, icon: Factory, to: fleetRoute(name) })),
        ...found(supplies, ({ fleet, supplyId }) => ({ label: fleet, icon: Factory, to: supplyRoute(supplyId) })),
      ],
      machines: found(machines.entries, (entry) => entry),
      subscriptions: found(subscriptions.data, ({ title, conditions, subscriptionId }) => ({
        label: title,
        detail: conditions.slots.flatMap(({ kind, asks }) => (kind === 'time' ? [] : asks)).join(', '),
        icon: Repeat,
        to: `/subscriptions/${subscriptionId}`,
      })),
    },
    isLoading: [feeds, sources, fleets, machines, subscriptions].some(({ isLoading }) => isLoading),
  };
}

/** Returns the machines of a maker's `fleets`, and the machines whose data a customer sends to a maker. */
function useMachineEntries(fleets: readonly { readonly name: string }[]) {
  const supplies = useSupplies();
  const results = useQueries({
    queries: fleets.map(({ name }) => ({ queryKey: ['fleet.get', { name }], queryFn: () => call('fleet.get', { name }) })),
  });
  const loaded = results.flatMap(({ data }) => data ?? []);
  const collected = loaded.flatMap((fleet) =>
    fleet.machines.map(({ name, displayName, serialNumber, customer, subscriptionId }) => ({
      label: displayName,
      detail: [fleet.name, displayName === name ? customer : name, serialNumber].filter(Boolean).join(' · '),
      icon: Cog,
      to: subscriptionId === null ? fleetRoute(fleet.name) : fleetMachineRoute(fleet.name, name),
    })),
  );
  const supplied = supplies.all.flatMap(({ supplyId, fleet, machines }) =>
    machines.map(({ name, listingId }) => ({ label: name, detail: fleet, icon: Cog, to: suppliedMachineRoute(supplyId, listingId) })),
  );
  return { entries: [...collected, ...supplied], isLoading: [supplies, ...results].some(({ isLoading }) => isLoading) };
}
