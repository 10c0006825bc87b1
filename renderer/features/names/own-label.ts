/** Labels the user's own pseudonyms in a list of choices. */
import { useCall } from '../../api/client.ts';

/** Adds the name to a pseudonym's label. A pending name counts too, because it will cover today's trades. */
export function useOwnLabel(): (address: string, label: string) => string {
  const names = useCall('naming.list', {}).data;
  return (address, label) => {
    const own = names?.find((named) => named.address === address && (named.state !== 'refused' || named.isFixed));
    return own === undefined ? label : `${label} · ${own.name}`;
  };
}
