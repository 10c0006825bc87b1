/** The options with which a command that sends a dataset gives it a time zone (dataset-zone.ts). */
import { Option } from 'commander';

export const zoneOption = () =>
  new Option(
    '--zone <zone>',
    'first give this time zone to a dataset whose zone is unknown, such as Europe/Berlin; it cannot change later',
  );

export const repeatedHourOption = () =>
  new Option('--repeated-hour <which>', 'with --zone: which hour is meant, if the hour that repeats in autumn is there only once').choices([
    'summer',
    'standard',
  ]);
