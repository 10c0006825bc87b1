/** Maps each section of the settings to the keys of some of its UI texts. The app's search finds a section through these texts. */
import { isStandalone, type ProfileView } from '../../../electron/views.ts';

export const settingsTopics = {
  general: ['theme', 'language', 'notifications', 'start-networks', 'prove-locked', 'updates'],
  profile: ['profile.name', 'phrase', 'rehearse'],
  identity: ['identity.state', 'identity.expires', 'identity.enrol', 'confirmed-name', 'withdraw.title'],
  network: ['network.moved'],
  backup: ['restore'],
  lock: ['passphrase', 'auto-lock', 'keep-running', 'at-login', 'keeper'],
  services: ['logs'],
  about: ['update', 'diagnostics'],
} as const;

/** Whether a section is shown. The operator (`trader` is null) lacks those of a profile, and a standalone profile those of a member. */
export function hasSettingsPart(trader: ProfileView | null, part: string): boolean {
  if (part === 'identity' || part === 'network') return trader !== null && !isStandalone(trader);
  return trader !== null || (part !== 'profile' && part !== 'backup');
}
