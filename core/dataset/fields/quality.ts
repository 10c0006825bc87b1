/**
 * Interprets the quality field that may accompany a reading in a message or file. It knows the common English and German words, boolean
 * flags, and the status codes of OPC UA and OPC Classic. The result is a `Verdict` on whether the reading can be trusted.
 */

import { anyOf } from './any-of.ts';
import { keyOf, type QualityRole } from './keys.ts';

/**
 * `bad` is a known code for a failed measurement. A `fault`, such as a bare `Bad`, may also be about a machine or a workpiece.
 * `unclear` is an unknown code. Null means that the field says nothing about the quality of a value.
 */
export type Verdict = 'good' | 'bad' | 'fault' | 'unclear' | null;

const GOOD = anyOf(
  '(?:status|quality|opcquality)?good.* ok okay valid success(?:ful)? normal healthy gut g(?:ü|ue)ltig true yes none no(?:error|fault).*',
);
/** Matches the name of an OPC status, such as `BadNodeIdUnknown`. It does not match `Bad seam` or `BadPart`, which describe a workpiece. */
const OPC_NAME = /^(?:Bad|Uncertain)_?(?!Part|Piece|Product|Batch|Lot|Shot|Weld|Cycle|Item)[A-Z][a-z]\w+$/;
const OPC_REASON =
  '(?:comm|sensor|device|config|notconn|no(?:comm|data|nspecific)|outofserv|waiting|last|sub|eu|input|value|data|quality|stale).*';
/** These words are about the measurement. Others, such as `error`, may be the state of a machine whose values are right. */
const UNMEASURED = anyOf(`(?:status|quality|opcquality)?(?:(?:uncertain|stale|invalid|questionable)(?:${OPC_REASON})? bad${OPC_REASON})
  notvalid ung(?:ü|ue)ltig
  (?:sensor|probe|read|comms?|communication|crc)(?:err|fail|fault|lost|loss|break|timeout).* (?:wire|cable)break
  unsicher iotimeout (?:draht|f(?:ü|ue)hler)bruch sensorfehler no(?:data|value|sensor|response)`);
export const FAILED = anyOf(`err.* .*error fail.* .*fail(?:ed|ure) fault.* nok notok false no offline disconnected notconnected unavailable
  (?:status|quality|opcquality)?(?:bad|uncertain|invalid).* notgood unreliable suspect substituted outofservice (?:over|under)(?:range|flow) schlecht fehler`);
/** Words for alarms. They do not make a value bad, because the value is the reading that raised the alarm. */
export const ALARM =
  anyOf(`(?:too|very)?(?:high|low|hi|lo|hh|ll){1,2}(?:alarm|limit|warning)? .*alarm(?:high|low)? warn(?:ing|ung)? alert critical
  outof(?:range|limits?|spec|tolerance) (?:above|below|over|under)limit (?:limit|threshold)(?:exceeded)? grenzwert.*`);
export const STATE = anyOf(`on off online connected (?:in)?active idle busy run(?:ning)? start(?:ed|ing)? stop(?:ped|ping)? paused? ready
  standby waiting working done open closed auto(?:matic)? manual heating cooling (?:dis)?charging high low warn(?:ing)? alarm alert critical
  producing production setup maintenance l(?:ä|ae)uft (?:in)?betrieb produktion stillstand steht bereit r(?:ü|ue)sten wartung automatik`);
export const CODE = /^(?:-?\d{1,10}|0x[\da-f]{1,8})$|(?<=\()0x[\da-f]{1,8}(?=\)$)/i;
/** An OPC UA status is good only if its top two bits are zero. */
export const UA_UNCERTAIN = 2 ** 30;
const UA_INFO_TYPE = 0x400;
const UA_RESERVED = 0x3800;
/** The good quality codes of OPC Classic. The codes 200 to 203 are additions by the SCADA system Ignition. */
export const CLASSIC_GOOD = new Set([192, 193, 194, 195, 200, 201, 202, 203, 216]);
export const CLASSIC_BAD = new Set([0, 4, 8, 12, 16, 20, 24, 28, 32, 64, 68, 80, 84, 88]);

export interface QualityField {
  readonly role: QualityRole;
  /** Whether the field belongs to one particular value, and not to the whole message or row. */
  readonly isBesideValue: boolean;
}

/**
 * Whether an OPC UA status is bad or uncertain.
 * Some programs write the status as a signed number, and the errors of the SCADA system Ignition then begin at -2^30.
 */
export function isUaFailure(code: number): boolean {
  return code >= UA_UNCERTAIN || code < -UA_UNCERTAIN / 2;
}

/**
 * Whether a number is a well-formed, good OPC UA status.
 * Its lowest ten bits, which describe limits and history, may be set only together with the bit `UA_INFO_TYPE`.
 */
export function isUaGood(code: number): boolean {
  const hasInfo = (code & UA_INFO_TYPE) !== 0;
  return code >= 0 && code < UA_UNCERTAIN && (code & UA_RESERVED) === 0 && (hasInfo || code % UA_INFO_TYPE === 0);
}

export function verdictOfFlag({ role, isBesideValue }: QualityField, flag: boolean): Verdict {
  if (role === 'invalid') return flag ? 'bad' : 'good';
  if (role === 'valid') return flag ? 'good' : 'bad';
  if (role === 'quality') return flag ? 'good' : isBesideValue ? 'bad' : 'fault';
  if (!isBesideValue) return null;
  if (role === 'error' || role === 'ok') return flag === (role === 'ok') ? 'good' : 'fault';
  return role === 'status' ? (flag ? 'good' : 'unclear') : null;
}

export function verdictOfText(field: QualityField, text: string): Verdict {
  const { role, isBesideValue } = field;
  const { word } = keyOf(text.slice(0, 100));
  if (/^(?:true|yes|false|no)$/.test(word)) return verdictOfFlag(field, word === 'true' || word === 'yes');
  const isQuality = role === 'quality' || role === 'valid';
  const isAboutValues = isQuality || isBesideValue || role === 'status' || role === 'error';
  if (GOOD.test(word)) return isQuality || isBesideValue ? 'good' : null;
  if (UNMEASURED.test(word) || OPC_NAME.test(text.slice(0, 100))) return isAboutValues ? 'bad' : null;
  if (/^(?:bad|timeout|timedout)$/.test(word)) return isAboutValues ? 'fault' : null;
  if (role === 'state' || role === 'code' || !(isQuality || isBesideValue) || ALARM.test(word)) return null;
  if (role === 'error' || FAILED.test(word)) return 'fault';
  return role === 'status' && STATE.test(word) ? null : 'unclear';
}
