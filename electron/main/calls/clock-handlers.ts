/** Asks one question about the clock for all profiles, networks and validators of the installation. */
import { confirmClock, jumpedDaysIn } from '../../../core/services/hosting/clock-jumps.ts';
import type { Installation } from '../installation/installation.ts';
import type { UserPlaces } from '../places.ts';
import type { MainHandlers } from './call-routing.ts';

export function clockHandlers({ installation, places }: { installation: Installation; places: UserPlaces }): MainHandlers {
  const folders = () => {
    const { profiles, networks, validators } = installation.state;
    return [
      ...profiles.map(({ id }) => places.profile(id)),
      ...networks.map(({ id }) => places.network(id)),
      ...validators.map(({ id }) => places.validator(id)),
    ];
  };
  return {
    'clock.show': async () => {
      const days = await Promise.all(folders().map((folder) => jumpedDaysIn(folder, { onlySeen: true })));
      return { jumpedDays: Math.max(0, ...days) };
    },
    'clock.confirm': async () => {
      for (const folder of folders()) await confirmClock(folder);
    },
  };
}
