/**
 * Synchronises the private names that a user has given to trading partners. A profile has two homes: its main home (the vault), and that of
 * its background process (the delegate). The window reads the names from the vault, but both homes use them in notifications.
 */
import type { OperationName, RequestOf, ResponseOf } from '../../../core/platform/operations/table.ts';

export type Ask = <Name extends OperationName>(name: Name, request: RequestOf<Name>) => Promise<ResponseOf<Name>>;

/**
 * Copies the names of the delegate's partners to the vault, if the vault has none for them. Then copies the vault's names to the delegate,
 * but only for members that the delegate already knows. Each home announces its changes, so the window reloads the names.
 */
export async function exchangeNames(vault: Ask, delegate: Ask): Promise<void> {
  const names = new Map((await vault('person.names', {})).map(({ address, name }) => [address, name]));
  for (const { address, name } of await delegate('person.partners', {})) {
    if (names.get(address)) continue;
    await vault('person.name', { address, name, ofShare: true });
    names.set(address, name);
  }
  for (const { address, name, mine } of await delegate('person.names', {})) {
    const wanted = names.get(address) ?? null;
    if (!mine && wanted !== name) await delegate('person.name', { address, name: wanted ?? '' });
  }
}
