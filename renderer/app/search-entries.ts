/** The entries of the command palette: screens, actions, datasets, requests, people and settings. */
import {
  Database,
  FileSearch,
  ListChecks,
  ListTodo,
  Lock,
  type LucideIcon,
  Moon,
  PackageOpen,
  ServerCog,
  Settings,
  Sun,
  UserRound,
} from 'lucide-react';
import { call, useCall } from '../api/client.ts';
import { useUnderWay } from '../features/home/under-way.ts';
import { useRequestTitle } from '../features/my-requests/request-words.ts';
import { useRequestText } from '../features/open-requests/request-words.tsx';
import { personalParts, settingsTopics } from '../features/settings/topics.ts';
import { toastError, usePersonName } from '../ui/index.ts';
import { operatorPath, screensFor } from './routes.tsx';
import { useApp } from './state.tsx';
import { useTexts } from './texts.ts';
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
  const canOperate = useOperated().length > 0 && trader !== null;
  return {
    screens: screensFor(trader).map(({ name, path, icon }) => ({ label: t(`screen.${name}`), icon, to: path })),
    actions: [
      ...(trader?.roles.includes('owner') ? [{ label: t('action.import'), icon: Database, to: '/datasets/import' }] : []),
      ...(trader?.roles.includes('consumer') ? [{ label: t('action.require'), icon: FileSearch, to: '/requirements/new' }] : []),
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

/** Returns the entries that appear only after the user has typed something. The operator gets only the entries for settings. */
export function useThings(): SearchSections {
  const t = useTexts('settings');
  const trader = useTrader();
  const { open, mine } = useUnderWay().world;
  const datasets = useCall('dataset.list', {}, { enabled: trader?.roles.includes('owner') ?? false }).data?.items ?? [];
  const received = useCall('received.list', {}, { enabled: trader?.roles.includes('consumer') ?? false }).data?.items ?? [];
  const people = useCall('person.list', {}, { enabled: trader !== null }).data ?? [];
  const nameOf = usePersonName();
  const titleOf = useRequestTitle();
  const sentenceOf = useRequestText();
  const settings = Object.entries(settingsTopics)
    .filter(([part]) => trader !== null || !personalParts.includes(part))
    .flatMap(([part, keys]) => {
      const entry = { label: t(`part.${part}`), icon: Settings, to: `/settings/${part}` };
      return [entry, ...keys.map((key) => ({ ...entry, label: t(key), detail: entry.label }))];
    });
  if (trader === null) return { settings };
  const namesOf = (columns: readonly { readonly name: string }[]) => columns.map(({ name }) => name).join(', ');
  return {
    datasets: [
      ...datasets.map(({ datasetId, name, fileName, columns }) => ({
        label: name,
        detail: `${fileName} · ${namesOf(columns)}`,
        icon: Database,
        to: `/datasets/${datasetId}`,
      })),
      ...received.map(({ offerId, fileName, columns }) => ({
        label: fileName,
        detail: namesOf(columns),
        icon: PackageOpen,
        to: `/received/${offerId}`,
      })),
    ],
    requests: [...mine.items, ...open.items.map(({ requirement }) => requirement).filter((request) => !request.mine)].map((request) => ({
      label: titleOf(request.words),
      detail: sentenceOf(request.words),
      icon: request.mine ? FileSearch : ListChecks,
      to: `/${request.mine ? 'requirements' : 'open-requirements'}/${request.requestId}`,
    })),
    people: people
      .filter((person) => !person.mine)
      .map(({ address }) => ({ label: nameOf(address), icon: UserRound, to: `/people/${address}` })),
    settings,
  };
}
