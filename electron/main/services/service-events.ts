/**
 * Handles the events that service processes send to the main process, and turns them into task updates, system notifications and reloads of
 * the window's data. Events come from a network's services, from a vault (the process with a profile's keys), or from a delegate (the
 * process that runs a profile's sources, feeds and subscriptions).
 */
import { z } from 'zod';
import { type LocalizedText, say } from '../../../core/base/sentence.ts';
import { RateLimiter } from '../../../core/platform/http/server/rate-limiter.ts';
import { aboutView, roleName, type Topic } from '../../../core/platform/operations/shapes.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { events } from '../../ipc-contract.ts';
import type { Installation } from '../installation/installation.ts';
import { delegateId } from '../profiles/delegate-key.ts';
import { vaultId } from '../profiles/profiles.ts';
import { type NoticePorts, showNotice } from '../windows/notifications.ts';
import type { MainWindow } from '../windows/windows.ts';
import type { Services } from './supervisor.ts';
import type { Tasks } from './tasks.ts';

const topicsEvent = events['data.changed'];

interface Listeners {
  readonly installation: Installation;
  readonly services: Services;
  readonly tasks: Tasks;
  readonly window: MainWindow;
  readonly notices: NoticePorts;
  onCollecting(profile: string, report: unknown): void;
  onWaiting(profile: string, report: unknown): void;
  onSalesDue(profile: string, ids: unknown): void;
  isLocked(): boolean;
}

export function createEventDispatcher(listeners: Listeners) {
  const { installation, services, tasks, window } = listeners;
  const notices = { ...listeners.notices, isWanted: () => listeners.notices.isWanted() && !window.isFocused };
  // Limits notifications about members' requests to one a minute.
  // When a company becomes one of a network's operators, it receives all members' requests for confirmed names at once.
  const requestNotices = new RateLimiter({ burst: 1, perSecond: 1 / 60 }, systemClock);
  const notifyOperator = (keyServiceId: string, title: LocalizedText, limiter?: RateLimiter): void => {
    const network = installation.state.networks.find(({ id }) => keyServiceId === `pkg-${id}`);
    // If the user is setting up a profile, a new membership application probably comes from that profile. So show no notification.
    const isSettingUpProfile = tasks.views().some(({ kind, state }) => kind.startsWith('profile.') && state === 'running');
    if (network === undefined || isSettingUpProfile || (limiter?.take(keyServiceId) ?? 0) > 0) return;
    // A notification can appear on a locked screen, so this notification omits the applicant's name.
    // The notification appears even if the window has the focus, because the current screen may not list applications.
    showNotice(listeners.notices, null, {
      about: { kind: 'application', id: network.id, side: 'owner' },
      title,
      body: say`An application to ${network.name} waits for your decision.`,
    });
  };
  const announceProposal = (keyServiceId: string): void => {
    const network = installation.state.networks.find(({ id }) => keyServiceId === `pkg-${id}`);
    if (network === undefined) return;
    showNotice(notices, null, {
      about: { kind: 'proposal', id: network.id, side: 'owner' },
      title: say`New proposal`,
      body: say`A proposal for ${network.name} is listed under Authorities.`,
    });
  };
  return (service: string, event: string, value: unknown): void => {
    const profile = installation.state.profiles.find(({ id }) => vaultId(id) === service)?.id;
    const delegateProfile = installation.state.profiles.find(({ id }) => delegateId(id) === service)?.id;
    if (event === 'ended') tasks.forgetWork(service);
    if (delegateProfile !== undefined) {
      handleDelegateEvent(listeners, notices, delegateProfile, { event, value });
      return;
    }
    if (event === 'work') tasks.noteWork(service, value, (id) => void services.call(service, 'cancelWork', { id }).catch(() => undefined)); // the vault may have stopped
    if (event === 'renewed' && profile !== undefined) void services.reopen(service).catch(() => undefined); // the service's state shows the error
    if (event === 'watching' && profile !== undefined && installation.profile(profile).watchesFolder !== value)
      installation.updateProfile(profile, { watchesFolder: value === true });
    if (event === 'roles' && profile !== undefined) storeRoles(installation, profile, value);
    if (event === 'collecting' && profile !== undefined) listeners.onWaiting(profile, value);
    if (event === 'sales-due' && profile !== undefined) listeners.onSalesDue(profile, value);
    if (event === 'notice' && profile !== undefined) {
      // A vault can outlive the lock to finish a purchase, and a locked app shows no names, prices or reasons.
      const lockedText = { title: say`The state of your profile has changed`, body: say`Unlock Vouchsafe to see why.` };
      showNotice(notices, profile, { ...Object(value), ...(listeners.isLocked() && lockedText) });
    }
    if (event === 'application-received') notifyOperator(service, say`Somebody wants to join`);
    if (event === 'admission-refused') notifyOperator(service, say`Somebody tried an invitation that is not valid`, requestNotices);
    if (event === 'name-pending') notifyOperator(service, say`A member asks for a confirmed name`, requestNotices);
    if (event === 'role-pending') notifyOperator(service, say`A member asks for a further role`, requestNotices);
    if (event === 'approval-needed') announceProposal(service);
    if (event !== 'changed' && event !== 'data.changed') return;
    const parsed = topicsEvent.safeParse(value).data;
    if (parsed !== undefined && (profile === undefined || profile === installation.state.activeProfile))
      window.notify('data.changed', parsed);
  };
}

function storeRoles(installation: Installation, profile: string, value: unknown): void {
  const roles = z.array(roleName).min(1).safeParse(value).data;
  if (roles !== undefined && roles.join() !== installation.profile(profile).roles.join()) installation.updateProfile(profile, { roles });
}

/**
 * The kinds of a delegate's items that the window can open.
 * The window cannot open a delegate's datasets and offers, because it knows only those of the profile.
 */
const aboutDelegate = z.looseObject({ about: aboutView.extend({ kind: z.enum(['source', 'feed', 'subscription', 'share', 'fleet']) }) });
/**
 * A notice about a dataset that is sold or shared.
 * The delegate works on a copy of that dataset, but the notice has the original's id, so the window can open it.
 */
const aboutSale = z.looseObject({ about: aboutView.extend({ kind: z.enum(['dataset', 'share']) }) });
const delegateTopics: Topic[] = ['sources', 'feeds', 'subscriptions', 'health', 'listings', 'shares', 'datasets'];

function handleDelegateEvent(
  { installation, services, tasks, window, onCollecting, isLocked }: Listeners,
  notices: NoticePorts,
  profile: string,
  { event, value }: { readonly event: string; readonly value: unknown },
): void {
  const service = delegateId(profile);
  const openableEvent = aboutDelegate.safeParse(value).data;
  if (event === 'renewed') tasks.forgetWork(service);
  if (event === 'collecting') onCollecting(profile, value);
  if (event === 'work' && !isLocked()) {
    const cancel = (id: string) => void services.call(service, 'cancelWork', { id }).catch(() => undefined); // it may have stopped
    tasks.noteWork(service, openableEvent ?? { ...(value as object), about: null }, cancel);
  }
  if (event === 'notice') {
    const sale = aboutSale.safeParse(value).data;
    const about = (sale ?? openableEvent)?.about ?? { kind: 'membership', id: profile, side: 'owner' };
    // A locked app shows no names, prices or reasons.
    const { isAlarm, ...notice } = Object(value);
    const change = sale ? say`The state of a listing or share has changed` : say`The state of a source, feed or subscription has changed`;
    const lockedText = { title: isAlarm ? say`A machine has an alarm` : change, body: say`Unlock Vouchsafe to see why.` };
    showNotice(notices, profile, { ...notice, about, ...(isLocked() && lockedText) });
  }
  if (isLocked() || profile !== installation.state.activeProfile) return;
  // After a crash, make the window reload, so it stops showing the health that the dead process last reported.
  if (event === 'ended' && services.stateOf(service) !== 'stopped') window.notify('data.changed', { topics: delegateTopics });
  if (event !== 'changed') return;
  const topics = topicsEvent.safeParse(value).data?.topics.filter((topic) => delegateTopics.includes(topic)) ?? [];
  if (topics.length > 0) window.notify('data.changed', { topics });
}
