/** Labels the user's own pseudonyms in a dropdown, so that the user can see which of them carry a public company name. */
import { useCall } from '../../api/client.ts';

/**
 * Returns a function that appends a pseudonym's public name to its label.
 * A name that is still pending is shown too, because once it is confirmed it also identifies the trades that are made now.
 */
export function useOwnLabel(): (address: string, label: string) => string {
  const names = useCall('naming.list', {}).data;
  return (address, label) => {
    const own = names?.find((named) => named.address === address && (named.state !== 'refused' || named.isFixed));
    return own === undefined ? label : `${label} · ${own.name}`;
  };
}
