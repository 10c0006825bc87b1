/** The display names of system keychains. */
const names: Readonly<Record<string, string>> = {
  keychain: 'macOS Keychain',
  dpapi: 'Windows',
  gnome_libsecret: 'GNOME Keyring',
  kwallet: 'KWallet',
  kwallet5: 'KWallet',
  kwallet6: 'KWallet',
};

export function keychainName(backend: string): string {
  return names[backend] ?? backend;
}
