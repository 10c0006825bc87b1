/**
 * The table of screens. Each screen is the default export of `features/<name>/index.tsx` and is loaded lazily.
 * A trader is a profile that sells or buys. The profile's roles determine which screens it has. The operator has separate screens.
 */
import {
  Activity,
  BadgeCheck,
  BookOpen,
  Coins,
  Database,
  Factory,
  FileSearch,
  Gauge,
  History,
  House,
  KeyRound,
  Landmark,
  ListChecks,
  type LucideIcon,
  Network,
  PackageOpen,
  Scale,
  Server,
  Settings,
  Share2,
  Users,
  Wrench,
} from 'lucide-react';
import { type ComponentType, lazy } from 'react';
import { assert } from '../../core/base/assert.ts';
import { isStandalone, type ProfileView } from '../../electron/views.ts';

/**
 * The section of the navigation rail that lists a screen. `own` is the section for owners, and `need` is the section for buyers.
 * The rail lists an `unlisted` screen only while it is open. Traders reach it through links and the search.
 */
export type RouteGroup = 'top' | 'own' | 'need' | 'unlisted' | 'operate' | 'bottom';
export interface Screen {
  /** The name of the feature's folder. The screen's title has the text key `screen.<name>`. */
  readonly name: string;
  readonly path: string;
  /** Routes below this path belong to the screen too. */
  readonly otherPath?: string;
  readonly icon: LucideIcon;
  readonly group: RouteGroup;
  readonly Content: ComponentType;
}

const features = import.meta.glob<{ default: ComponentType }>('../features/*/index.tsx');

function screen(name: string, group: RouteGroup, icon: LucideIcon, path = `/${name}`): Screen {
  const load = features[`../features/${name}/index.tsx`];
  assert(load !== undefined, `the screen ${name} must have a folder`);
  return { name, path, icon, group, Content: lazy(load) };
}

/** Every screen, in the order in which the navigation rail lists them. */
export const screens: readonly Screen[] = [
  screen('home', 'top', House, '/'),
  screen('datasets', 'own', Database),
  screen('shares', 'top', Share2),
  screen('fleets', 'top', Factory),
  screen('feeds', 'own', Activity),
  screen('open-requests', 'own', ListChecks, '/open-requirements'),
  screen('my-offers', 'own', KeyRound, '/grants'),
  screen('earnings', 'own', Coins),
  screen('catalogue', 'need', BookOpen),
  screen('my-requests', 'need', FileSearch, '/requirements'),
  { ...screen('received', 'need', PackageOpen), otherPath: '/subscriptions' },
  screen('activity', 'need', History),
  screen('people', 'unlisted', Users),
  screen('overview', 'operate', Gauge),
  screen('members', 'operate', BadgeCheck),
  screen('validators', 'operate', Network),
  screen('storage', 'operate', Server),
  screen('settlement', 'operate', Scale),
  screen('authorities', 'operate', Landmark),
  screen('advanced', 'operate', Wrench),
  screen('settings', 'bottom', Settings),
];

const standaloneScreens = ['home', 'datasets', 'settings'];

/** The operator's first screen. */
export const operatorPath = screens.find(({ group }) => group === 'operate')?.path ?? '/settings';

/** Returns the screens of a trader, or of the operator if `trader` is null. The screens named in `hidden` become `unlisted`. */
export function screensFor(trader: ProfileView | null, hidden: readonly string[] = []): readonly Screen[] {
  if (isStandalone(trader)) return screens.filter(({ name }) => standaloneScreens.includes(name));
  const shown: Record<RouteGroup, boolean> = {
    top: trader !== null,
    own: trader?.roles.includes('owner') ?? false,
    need: trader?.roles.includes('consumer') ?? false,
    unlisted: trader !== null,
    operate: trader === null,
    bottom: true,
  };
  return screens.flatMap((each): Screen[] => {
    if (shown[each.group]) return [hidden.includes(each.name) ? { ...each, group: 'unlisted' } : each];
    // The rail lists the activity screen only for buyers. Keep that screen available for owners, who open it from Home.
    return each.name === 'activity' && trader !== null ? [{ ...each, group: 'unlisted' }] : [];
  });
}

export function screenOf(path: string): Screen | undefined {
  const base = `/${path.split('/')[1]}`;
  return screens.find((candidate) => base === candidate.path || base === candidate.otherPath);
}
