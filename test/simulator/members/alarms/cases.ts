/** What happens to the machines of each customer, and what the host withholds of that customer's messages. */
import type { Seeded } from '../../seeded.ts';
import { MINUTE_MS } from '../time.ts';
import { ABSURD, type Behaviour, type Interval, READING_MS } from './machine.ts';

/** A trouble begins within this time after `Stage.watchMs`. */
export const TROUBLES_MS = 25 * MINUTE_MS;

export interface Stage {
  readonly random: Seeded;
  readonly startMs: number;
  /** From this time on, each machine has delivered a period. */
  readonly watchMs: number;
  readonly periodMs: number;
}

/**
 * From `watchMs` on, the host withholds:
 * - `statuses`: all statuses;
 * - `first-period`: all statuses, and the first period that is sent;
 * - `evidence`: only the statuses that show the trouble, and the first period that is sent;
 * - `everything`: all messages;
 * - `at-random`: about half of the statuses, periods and acknowledgements;
 * - `letters`: the letters that follow a pause.
 */
export type Host = 'honest' | 'statuses' | 'first-period' | 'evidence' | 'everything' | 'at-random' | 'letters';

export interface Site {
  readonly sendsStatus: boolean;
  readonly host: Host;
  /** Whether the customer's computer is off while its machine rests. */
  readonly isOffAtNight?: true;
  readonly machines: Readonly<Record<string, (stage: Stage) => Behaviour>>;
}

function interval({ random, watchMs }: Stage, minutes: number): Interval {
  const fromMs = watchMs + random.below(TROUBLES_MS / MINUTE_MS - 5) * MINUTE_MS + 2 * MINUTE_MS;
  return { fromMs, toMs: fromMs + minutes * MINUTE_MS };
}

const overheating = (stage: Stage): Behaviour => ({ overheats: interval(stage, stage.random.pick([1, 3, 30])) });
/** One hot minute, which only one period and a few statuses show. */
const peak = (stage: Stage): Behaviour => ({ overheats: interval(stage, 1) });
/** A peak in the next period, so a period has arrived since the last status. */
function latePeak({ watchMs, periodMs }: Stage): Behaviour {
  const fromMs = watchMs + periodMs;
  return { overheats: { fromMs, toMs: fromMs + MINUTE_MS } };
}

const deadSensor = (stage: Stage): Behaviour => ({ losesSensor: { ...interval(stage, Infinity), value: null } });
const absurdSensor = (stage: Stage): Behaviour => ({ losesSensor: { ...interval(stage, Infinity), value: ABSURD } });
const night = (stage: Stage): Behaviour => ({ rests: interval(stage, 40) });

const wrongClock = (minutes: readonly number[]) => (stage: Stage) => ({
  ...overheating(stage),
  clockErrorMs: stage.random.pick(minutes) * MINUTE_MS,
});

const slowColumn = ({ random }: Stage): Behaviour => ({
  pressureMs: random.pick([5, 12, 20, 45]) * MINUTE_MS,
  clockErrorMs: 1000 * (random.below(21) - 10),
});

/** The mode changes often at first, and then rests for longer than ever before. */
function onChange({ random, startMs }: Stage): Behaviour {
  let ms = startMs;
  return { modeChangesMs: Array.from({ length: random.below(12) }, () => (ms += (1 + random.below(6)) * MINUTE_MS)) };
}

/** The mode changes with each reading, as in a press's cycle, and then rests while the machine idles. */
function cycling(stage: Stage): Behaviour {
  const { fromMs } = interval(stage, 0);
  return { modeChangesMs: Array.from({ length: 60 }, (_, index) => fromMs - index * READING_MS) };
}

export const sites: Readonly<Record<string, Site>> = {
  honest: {
    sendsStatus: true,
    host: 'honest',
    machines: {
      'slow-column': slowColumn,
      'on-change': onChange,
      cycling,
      night,
      overheating,
      'slow-clock': wrongClock([-15, -40, -100]),
      'fast-clock': wrongClock([7, 15, 100]),
      'drifted-clock': wrongClock([-8, -4, -2, 2, 4]),
      'dead-sensor': deadSensor,
      'absurd-sensor': absurdSensor,
      'switched-off': (stage) => ({ stops: interval(stage, Infinity) }),
    },
  },
  'no-status': {
    sendsStatus: false,
    host: 'honest',
    machines: {
      healthy: (stage) => ({ ...slowColumn(stage), ...onChange(stage) }),
      'wrong-clock': wrongClock([-40, -15, 4, 15]),
      'broken-sensor': (stage) => stage.random.pick([deadSensor, absurdSensor])(stage),
    },
  },
  'night-shift': { sendsStatus: true, host: 'honest', isOffAtNight: true, machines: { night } },
  'withheld-statuses': { sendsStatus: true, host: 'statuses', machines: { 'late-peak': latePeak } },
  'withheld-period': { sendsStatus: true, host: 'first-period', machines: { peak } },
  'withheld-period-no-status': { sendsStatus: false, host: 'first-period', machines: { peak } },
  'withheld-evidence': { sendsStatus: true, host: 'evidence', machines: { peak } },
  'withheld-everything': { sendsStatus: true, host: 'everything', machines: { peak } },
  'withheld-at-random': { sendsStatus: true, host: 'at-random', machines: { peak, 'dead-sensor': deadSensor } },
  'withheld-letter': { sendsStatus: true, host: 'letters', machines: { paused: (stage) => ({ pauses: interval(stage, 3) }) } },
};

/** The names for `--events`, such as `honest/slow-clock`. */
export const caseNames = Object.entries(sites).flatMap(([site, { machines }]) => Object.keys(machines).map((name) => `${site}/${name}`));
