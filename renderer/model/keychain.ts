/** The display names of system keychains. */
const names: Readonly<Record<string, string>> = {
  keychain: 'macOS Keychain',
  dpapi: 'Windows',
  gnome_libsecret: 'GNOME Keyring',
  kwallet: 'KWallet',
  kwallet5: 'KWallet',
  kwallet6: 'KWallet',
};

/** Returns the display name for one of Electron's keychain backends. */
export function keychainName(backend: string): string {
  return names[backend] ?? backend;
}
