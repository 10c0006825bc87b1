/** The name that an invitation suggests for its sender. */
import { useCall } from '../../api/client.ts';

/** Returns the name under which the member applied. It is empty while loading, and if the home has not stored it. */
export function useSenderName(): string {
  return useCall('person.me', {}).data?.appliedName ?? '';
}
