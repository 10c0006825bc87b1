/** The parts of the settings, each with the texts by which the search finds it. */
export const settingsTopics = {
  general: ['theme', 'language', 'notifications', 'start-networks', 'prove-locked', 'updates'],
  profile: ['profile.name', 'phrase', 'rehearse'],
  identity: ['identity.state', 'identity.enrol', 'withdraw.title'],
  network: [],
  backup: ['restore'],
  lock: ['passphrase', 'auto-lock', 'keeper'],
  services: ['logs'],
  about: ['update', 'diagnostics'],
} as const;

/** The parts that belong to a profile. The operator has none of them. */
export const personalParts: readonly string[] = ['profile', 'identity', 'network', 'backup'];
