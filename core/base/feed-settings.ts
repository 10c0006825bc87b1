/**
 * Declares the simple numeric settings of a feed, which sells a machine's readings period by period, for example hourly.
 * These settings are not part of the feed's public listing, so the owner can change them at any time.
 * The request schemas, the stored feed, its view, the command-line flags, the JSON output and the app's fields are all derived from this
 * table. This file imports nothing, so `--help` can use it.
 */

export const WAIT_SECONDS_MAX = 30 * 86_400;

export interface FeedSetting {
  readonly flag: string;
  readonly help: string;
  /** If the unit is seconds, the flag accepts a duration such as `5min`. Otherwise it accepts a plain number. */
  readonly unit?: 'seconds' | 'days';
  /** The default, which also applies to feeds that were stored without this setting. */
  readonly default: number;
  readonly least: number;
  readonly most?: number;
  /** The values that the app's form offers. */
  readonly choices: readonly number[];
}

export const feedSettingTable = {
  keepDays: {
    flag: '--keep-days',
    help: 'delete a period for good this many days after it has closed',
    unit: 'days',
    default: 90,
    least: 1,
    choices: [2, 7, 30, 90, 365],
  },
  graceSeconds: {
    flag: '--grace',
    help: 'close a period only after nothing has arrived for it for this long',
    unit: 'seconds',
    default: 60,
    least: 0,
    most: WAIT_SECONDS_MAX,
    choices: [10, 60, 300, 900, 3600, 14_400, 86_400],
  },
  waitSeconds: {
    flag: '--wait',
    help: 'without a later reading, close a period this long after its end',
    unit: 'seconds',
    default: 3600,
    least: 0,
    most: WAIT_SECONDS_MAX,
    choices: [300, 900, 3600, 14_400, 86_400, 259_200],
  },
} satisfies Record<string, FeedSetting>;

/** How long to wait for missing readings. This setting exists only for feeds that promise no conditions on their data. */
export const gapWaitSetting: FeedSetting = {
  flag: '--gap-wait',
  help: "for a machine without conditions: send a period that lacks readings this long after the period's end",
  unit: 'seconds',
  default: 21_600,
  least: 0,
  most: WAIT_SECONDS_MAX,
  choices: [3600, 21_600, 86_400, 259_200],
};

export type FeedSettingName = keyof typeof feedSettingTable;
export const feedSettingList = Object.entries(feedSettingTable) as [FeedSettingName, FeedSetting][];

export function mapFeedSettings<Value>(map: (setting: FeedSetting, name: FeedSettingName) => Value): Record<FeedSettingName, Value> {
  return Object.fromEntries(feedSettingList.map(([name, setting]) => [name, map(setting, name)])) as Record<FeedSettingName, Value>;
}

/** Formats a value in the syntax of its command-line flag, such as `5min`. */
export function settingText({ unit }: FeedSetting, value: number): string {
  if (unit !== 'seconds') return String(value);
  if (value === 0 || value % 60 !== 0) return `${value}s`;
  return value % 3600 === 0 ? `${value / 3600}h` : `${value / 60}min`;
}
