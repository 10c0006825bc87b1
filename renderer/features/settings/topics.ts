/** Maps each section of the settings to the keys of some of its UI texts. The app's search finds a section through these texts. */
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

/** The sections that belong to a profile. They are hidden in operator mode. */
export const personalParts: readonly string[] = ['profile', 'identity', 'network', 'backup'];
