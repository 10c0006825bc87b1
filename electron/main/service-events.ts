/** Handles events from services: task progress, notifications and data changes. */
import { type Said, say } from '../../core/base/sentence.ts';
import type { AboutView } from '../../core/operations/shapes.ts';
import { events } from '../ipc-contract.ts';
import type { Installation } from './installation.ts';
import { showNotice } from './notifications.ts';
import { vaultId } from './profiles.ts';
import type { Services } from './supervisor.ts';
import type { Tasks } from './tasks.ts';
import type { MainWindow } from './windows.ts';

const topicsEvent = events['data.changed'];

interface Listeners {
  readonly installation: Installation;
  readonly services: Services;
  readonly tasks: Tasks;
  readonly window: MainWindow;
  words(said: Said): string;
  openNotice(profile: string | null, about: AboutView): void;
  /** Closes a profile's vault and opens it again. */
  reopen(profile: string): Promise<void>;
}

/** Returns the function that dispatches the events. */
export function eventsOfServices({ installation, services, tasks, window, words, openNotice, reopen }: Listeners) {
  const notices = { words, isWanted: () => installation.state.settings.notifications && !window.isFocused, open: openNotice };
  const tellOperator = (pkg: string): void => {
    const network = installation.state.networks.find(({ id }) => pkg === `pkg-${id}`);
    // If the user is setting up a profile, a new membership application probably comes from that profile. So show no notification.
    const isOwn = tasks.views().some(({ kind, state }) => kind.startsWith('profile.') && state === 'running');
    if (network === undefined || isOwn) return;
    // A notification can appear on a locked screen, so this notification omits the applicant's name.
    // The notification appears even if the window has the focus, because the current screen may not list applications.
    showNotice({ ...notices, isWanted: () => installation.state.settings.notifications }, null, {
      about: { kind: 'application', id: network.id, side: 'owner' },
      title: say`Somebody wants to join`,
      body: say`An application to ${network.name} waits for your decision.`,
    });
  };
  const announceProposal = (pkg: string): void => {
    const network = installation.state.networks.find(({ id }) => pkg === `pkg-${id}`);
    if (network === undefined) return;
    showNotice(notices, null, {
      about: { kind: 'proposal', id: network.id, side: 'owner' },
      title: say`New proposal`,
      body: say`A proposal for ${network.name} is listed under Authorities.`,
    });
  };
  return (service: string, event: string, value: unknown): void => {
    const profile = installation.state.profiles.find(({ id }) => vaultId(id) === service)?.id;
    if (event === 'ended') tasks.forgetWork(service);
    if (event === 'work') tasks.noteWork(service, value, (id) => void services.call(service, 'cancelWork', { id }).catch(() => undefined)); // the vault may have stopped
    if (event === 'renewed' && profile !== undefined) void reopen(profile).catch(() => undefined); // the service's state shows the error
    if (event === 'watching' && profile !== undefined && installation.profile(profile).watchesFolder !== value)
      installation.updateProfile(profile, { watchesFolder: value === true });
    if (event === 'notice' && profile !== undefined) showNotice(notices, profile, value);
    if (event === 'application-received') tellOperator(service);
    if (event === 'approval-needed') announceProposal(service);
    if (event !== 'changed' && event !== 'data.changed') return;
    const told = topicsEvent.safeParse(value).data;
    if (told !== undefined && (profile === undefined || profile === installation.state.activeProfile)) window.tell('data.changed', told);
  };
}
