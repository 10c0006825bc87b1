/** Provides the default for the sender's name when the user creates an invitation file. */
import { useCall } from '../../api/client.ts';

/** Returns the name under which the member applied to the network. Returns an empty string while loading, or if that name is not stored. */
export function useSenderName(): string {
  return useCall('person.me', {}).data?.appliedName ?? '';
}
