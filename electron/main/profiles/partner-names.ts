/** Keeps the private names of a profile's two homes alike. The window reads the vault's, and notifications come from both. */
import type { OperationName, RequestOf, ResponseOf } from '../../../core/operations/table.ts';

type Ask = <Name extends OperationName>(name: Name, request: RequestOf<Name>) => Promise<ResponseOf<Name>>;

/** The delegate learns only the names of those whom it knows already. A home announces a change, so the window asks again. */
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
