/**
 * The messages for problems with the readings from a machine or folder. A reading is either "set aside" (not stored) or stored with a
 * doubt. For each reason, `why` explains the problem to the user, and `step` says how to fix it.
 */

import { type LocalizedText, listed, type Sentence, say } from '../../base/sentence.ts';

/** The maximum length of a series name that can be stored. */
export const NAME_LENGTH_MAX = 300;
export const TEXT_LENGTH_MAX = 10_000;
export const SERIES_MAX = 10_000;

/** The reason why incoming data was set aside (not stored), or was stored with a warning. */
export type SetAside = keyof typeof table;
export type SetAsideCounts = Partial<Record<SetAside, number>>;

interface Reason {
  readonly why: Sentence;
  readonly step: Sentence;
  readonly action?: 'rule' | 'answer' | 'reset' | 'continue' | 'rebirth';
  /** If set, the reading just counts as missing, and the owner is not asked to act. */
  readonly isQuiet?: true;
}

const checkFormat = say`Correct the format in the sender's settings.`;
const checkSensor = say`If this goes on, check the sensor.`;
const setClock = say`Set the machine's clock, or choose another timestamp for this value, such as the time of arrival.`;

const table = {
  unreadable: { why: say`The line cannot be read.`, step: checkFormat, isQuiet: true },
  'wrong-token': {
    why: say`Data sent from this address was refused, because the sender's access token is wrong.`,
    step: say`Give the sender this source's token. If the token is lost, make a new one.`,
  },
  'refused-write': {
    why: say`A whole batch of readings from this address was refused. The sending program may have discarded these readings.`,
    step: say`Change the sender's settings as the example says.`,
  },
  future: {
    why: say`The time is more than 5 minutes in the future.`,
    step: say`Check the clock of the machine and the clock of this computer.`,
    action: 'rule',
  },
  'no-time': {
    why: say`The time is missing or lies before 1971.`,
    step: say`Check the machine's clock, and the precision of its timestamps, for example seconds or nanoseconds.`,
    action: 'rule',
  },
  'wrong-date': {
    why: say`The computer started without the date, and its clock was set only later. The readings that it stamped meanwhile are too early.`,
    step: say`Give the computer a clock battery, or a time server that answers soon after the start.`,
  },
  'no-value': { why: say`The value is not a finite number.`, step: checkSensor, isQuiet: true },
  'long-text': { why: say`The text has more than ${TEXT_LENGTH_MAX} characters.`, step: say`Let the machine send a shorter text.` },
  name: {
    why: say`The name of the series has invisible characters, or more than ${NAME_LENGTH_MAX} characters.`,
    step: say`Rename the value at the machine.`,
  },
  'other-kind': {
    why: say`The series has another type or unit than its earlier readings.`,
    step: say`If the change is intended, reset the series.`,
    action: 'reset',
  },
  'other-series': {
    why: say`Another series has the same name, but other tags.`,
    step: say`Rename one of the two series at the machine. If the machine no longer sends the older series, reset that series instead.`,
    action: 'reset',
  },
  'too-many': {
    why: say`The source already has ${SERIES_MAX} series.`,
    step: say`Add another source, with only the values that you need.`,
  },
  late: {
    why: say`The message has no time of its own, and arrived late or twice.`,
    step: say`Let the machine send the time with each message.`,
    isQuiet: true,
  },
  'frozen-time': { why: say`The value changes, but its timestamp stays the same.`, step: setClock, action: 'rule' },
  'time-ahead': { why: say`The time of the value is ahead of this computer's clock.`, step: setClock, action: 'rule' },
  'time-behind': { why: say`The time of the value is far behind this computer's clock.`, step: setClock, action: 'rule' },
  'other-variable': {
    why: say`This series may now be reading the wrong variable, because its OPC UA node has another path on the server than before.`,
    step: say`Tick the right variable, and continue the series from it.`,
    action: 'continue',
  },
  overflow: {
    why: say`Some readings were lost, because the OPC UA server's queue was full.`,
    step: say`Ask the plant's administrator for a larger queue or a shorter publishing interval.`,
  },
  'new-unit': {
    why: say`The machine has started to send a unit for this series. Vouchsafe applies this unit to the earlier readings too.`,
    step: say`If the earlier readings had another unit, reset the series. Otherwise keep the series.`,
    action: 'reset',
  },
  'early-text': {
    why: say`The series holds numbers. The texts before its first number are left out.`,
    step: say`If the series should hold texts, reset it before the machine sends its next text.`,
    action: 'reset',
    isQuiet: true,
  },
  replaced: {
    why: say`You have replaced the sensor of this series with another one, but the earlier sensor is still sending.`,
    step: say`If the earlier sensor is the right one, switch the series back to it by undoing the continuation.`,
    action: 'continue',
  },
  'bad-quality': { why: say`The machine marks the value as bad or uncertain.`, step: checkSensor, isQuiet: true },
  'bad-message': {
    why: say`The message is damaged or has an unknown format. The source reads numbers, texts, JSON, SenML and Sparkplug B.`,
    step: checkFormat,
    isQuiet: true,
  },
  'large-message': {
    why: say`The message exceeds a limit: 1 MiB, 20,000 values or 16 levels of nesting. A Sparkplug B message may have up to 16 MiB and 100,000 values.`,
    step: say`Let the machine send smaller messages.`,
  },
  'unclear-time': {
    why: say`The time of the message is unclear: its timestamp has no time zone or an unknown format, or the message has several timestamps.`,
    step: say`Choose the time field, or the time of arrival.`,
    action: 'rule',
  },
  'unclear-sensor': {
    why: say`The values may belong to several sensors.`,
    step: say`Name the field that tells the sensors apart.`,
    action: 'rule',
  },
  'unclear-id': {
    why: say`The messages have an id that may count them, or may name several sensors. They are kept until further messages show which.`,
    step: say`To store them at once, name the field that tells the sensors apart, or say that the topic has one sensor.`,
    action: 'rule',
    isQuiet: true,
  },
  'kept-too-long': {
    why: say`Too many messages were waiting for an answer about their sensors, so the oldest are lost.`,
    step: say`Name the field that tells the sensors apart.`,
    action: 'rule',
  },
  interleaved: {
    why: say`This series may mix the readings of several sensors, because its values jump between separate levels whenever another field changes.`,
    step: say`If there are several sensors, name the field that identifies the sensor. Each sensor then gets its own series. If a feed uses the old series, continue that series with the readings of the right sensor.`,
    action: 'rule',
  },
  'unclear-quality': {
    why: say`The value has a quality code that may or may not mean a failed measurement.`,
    step: say`Choose the field that holds the quality, and the codes that mean "good". Values with any other code then count as missing.`,
    action: 'rule',
  },
  implausible: {
    why: say`The value is physically impossible, or lies at the edge of an integer's range, where devices report faults.`,
    step: say`Check the sensor and its unit. If the readings are right, keep the series as it is.`,
  },
  'unclear-number': { why: say`The value may be decimal or hexadecimal.`, step: say`Let the machine send the value as a number.` },
  'same-time': {
    why: say`Different values have arrived for one series and time.`,
    step: say`Name the field that tells the sensors apart, or choose another time.`,
    action: 'rule',
  },
  'same-stretch': {
    why: say`Another file has the same columns, with other values for the same time.`,
    step: say`Say whether the files hold different sensors, or whether this file is a correction.`,
    action: 'answer',
  },
  'other-name': {
    why: say`This file has the same columns as earlier files, but another name. It may be from another machine.`,
    step: say`If the file is from another machine, split the series. If it is from the same machine, keep the series.`,
    action: 'answer',
  },
  'unclear-column': {
    why: say`The files may mix several machines or sensors. One column seems to say which of them each row belongs to.`,
    step: say`If the column names machines or sensors, split the series into one for each. If the column is ordinary data, keep the series.`,
    action: 'answer',
  },
  'changed-file': {
    why: say`A file would give this series another name, scale or time than its stored readings have. The example shows what is stored, and what the file gives now.`,
    step: say`To read the files as before, import one by hand with the right options, and keep the settings. To accept the change, answer "keep". If a series gets another name, then continue the old series with the new one.`,
  },
  'changed-row': {
    why: say`The last row of this file was stored, and has changed since. Its last value may have been incomplete.`,
    step: say`The source replaces the values when the row is complete. If a feed has already delivered that time, tell everybody who received it.`,
  },
  'stored-bad': {
    why: say`The source has already stored values that the file marks as bad. From now on, it skips such values, which leaves gaps.`,
    step: say`If a feed has already delivered the bad values, tell everybody who received them. To get the past readings without the bad values, import the files as a dataset.`,
  },
  'stored-dates': {
    why: say`The source has stored rows of this file with day and month swapped. It has stored them again with the right dates, but the wrong ones stay.`,
    step: say`To get series without the wrong dates, add the folder as a new source. If a feed has already delivered them, tell everybody who received them.`,
  },
  'long-list': {
    why: say`The message has long lists. A list may hold many samples of one sensor, or one value for each of many sensors.`,
    step: say`Choose how the lists are read.`,
    action: 'rule',
  },
  'no-rate': {
    why: say`The message has samples, but its sample rate is unknown.`,
    step: say`Enter the sample rate in Hz, or name the message field that holds the rate.`,
    action: 'rule',
  },
  'no-birth': {
    why: say`The Sparkplug node has not described its values since the source connected or missed a message.`,
    step: say`Allow the source to ask the Sparkplug node to describe its values again (a "rebirth").`,
    action: 'rebirth',
  },
} as const;
export const reasons: Readonly<Record<SetAside, Reason>> = table;

export function reasonText(code: SetAside): LocalizedText {
  const { why, step, isQuiet } = reasons[code];
  return isQuiet ? why : listed([why, step], ' ');
}

export function setAsideList(counts: SetAsideCounts): { reason: LocalizedText; count: number }[] {
  return (Object.entries(counts) as [SetAside, number][]).map(([reason, count]) => ({ reason: reasonText(reason), count }));
}
