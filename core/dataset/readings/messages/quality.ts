/**
 * Interprets the *quality marks* in a machine's JSON message: fields such as `quality`, `status` or `q` that say whether a measurement
 * succeeded (docs/spec/messages.md). The verdict is `good`, `bad`, one of the doubtful verdicts `fault` and `unclear`, or null if the field
 * says nothing about quality. Manufacturers use the same codes differently, so the verdict also depends on the field's earlier codes, and
 * on the owner's rule for the MQTT topic.
 */

import { anyOf } from '../../fields/any-of.ts';
import { BoundedMap } from '../../fields/bounded-map.ts';
import { type Key, keyOf, type QualityRole } from '../../fields/keys.ts';
import {
  ALARM,
  CLASSIC_BAD,
  CLASSIC_GOOD,
  CODE,
  FAILED,
  isUaFailure,
  isUaGood,
  type QualityField,
  STATE,
  UA_UNCERTAIN,
  type Verdict,
  verdictOfFlag,
  verdictOfText,
} from '../../fields/quality.ts';
import type { Rule } from '../machine-readings.ts';
import type { Fields } from './fields.ts';
import { isObject, type Json } from './values.ts';

const CODE_KEY = anyOf('code symbol name text value id');
const TEXT_LENGTH_MAX = 300;
/** The highest bad quality code of OPC Classic. Its codes for uncertain quality are higher, and look like percentages. */
const CLASSIC_BAD_MAX = 32;
/** Codes up to this number may be grades on a manufacturer's own scale. */
const GRADE_MAX = 10;
const CLASSIC_WEIGHT_MAX = 20;

interface Mark extends QualityField {
  readonly topic: string;
  readonly word: string;
  readonly fields: Fields;
  /** Whether the owner has listed the good codes. */
  readonly hasGoodCodes: boolean;
}

/**
 * What earlier codes in one field of a topic have revealed about the field's convention.
 * A single unknown code must not change how later codes are read.
 */
interface History {
  /** Whether a known good code such as 192 has occurred. The code 0 then counts as bad, although some manufacturers use it for good. */
  hasGoodCode: boolean;
  hasGoodZero: boolean;
  percentages: number;
  /** Positive while a field `q` among several values mostly holds 192, the good code of OPC Classic. */
  classicWeight: number;
}

export class Qualities {
  readonly #histories = new BoundedMap<History>(4);

  verdictOf(topic: string, fields: Fields, key: Key, role: QualityRole, isBesideValue: boolean, rule: Rule): Verdict {
    const value = fields.object[key.text];
    const word = key.quality === null ? key.word.slice(key.stem.length) : key.word;
    const verdict = this.#judge({ topic, word, role, isBesideValue, fields, hasGoodCodes: rule.good !== undefined }, value, 0);
    if (verdict === null) return null;
    const isNamed = rule.quality?.split('.').includes(key.text);
    if (rule.good === undefined) return isNamed && verdict === 'fault' ? 'bad' : verdict;
    const isChosen = isNamed ?? (role === 'quality' || role === 'status');
    return isChosen || verdict === 'unclear' || verdict === 'fault' ? listedIn(rule.good, value) : verdict;
  }

  /**
   * Judges the field that the owner's rule names as the quality.
   * A fault in this field is known to concern the measurement, so it counts as bad.
   */
  chosenVerdictOf(topic: string, fields: Fields, value: Json, { quality = '', good }: Rule): Verdict {
    if (good !== undefined) return listedIn(good, value);
    const key = keyOf(quality.slice(quality.lastIndexOf('.') + 1));
    const role = key.quality === 'code' ? 'status' : (key.quality ?? 'quality');
    const verdict = this.#judge({ topic, word: key.word, role, isBesideValue: true, fields, hasGoodCodes: false }, value, 0);
    return verdict === 'fault' ? 'bad' : (verdict ?? 'unclear');
  }

  #judge(mark: Mark, value: Json | undefined, depth: number): Verdict {
    if (value === null || value === undefined || value === '') return null;
    if (typeof value === 'boolean') return verdictOfFlag(mark, value);
    if (mark.word === 's') return null;
    if (typeof value === 'object') return depth < 2 ? this.#judgeParts(mark, value, depth + 1) : null;
    if (typeof value !== 'string') return this.#judgeCode(mark, Number(value));
    const code = CODE.exec(value.slice(-TEXT_LENGTH_MAX));
    if (code === null) return Number.isNaN(Number(value)) ? verdictOfWord(mark, value) : null;
    // A text that ends with its code in brackets is a status of OPC UA.
    if (code.index > 0 && mark.role === 'quality') return Number(code[0]) < UA_UNCERTAIN ? 'good' : 'bad';
    return this.#judgeCode(mark, Number(code[0]));
  }

  #judgeParts(mark: Mark, parts: object, depth: number): Verdict {
    const { role, isBesideValue } = mark;
    if (role !== 'quality' && role !== 'status') return role === 'error' && isBesideValue && Object.keys(parts).length > 0 ? 'fault' : null;
    const verdicts = new Set<Verdict>();
    for (const [text, part] of Object.entries(parts)) {
      const key = keyOf(text);
      const isCode = CODE_KEY.test(key.word);
      if (isCode || key.quality !== null) {
        const verdict = this.#judge(isCode ? mark : { ...mark, role: key.quality ?? role }, part, depth);
        verdicts.add((verdict === 'bad' || verdict === 'fault') && !isCode && !isBesideValue && role === 'status' ? null : verdict);
      } else if (typeof part === 'string' || Array.isArray(parts)) {
        // A list or a map of marks does not say for sure which value is meant.
        const verdict = this.#judge(mark, part, depth);
        if (verdict === 'bad' || verdict === 'fault') verdicts.add('fault');
        else if (verdict === 'unclear' && Array.isArray(parts)) verdicts.add('unclear');
      } else if (part === true && isBesideValue && FAILED.test(key.word)) verdicts.add('fault');
    }
    return (['bad', 'fault', 'good', 'unclear'] as const).find((verdict) => verdicts.has(verdict)) ?? null;
  }

  #judgeCode(mark: Mark, code: number): Verdict {
    const { role, word, isBesideValue, fields } = mark;
    if (!Number.isInteger(code) || role === 'state') return null;
    if (role === 'code') return (isBesideValue || fields.find('data')) && code >= 400 && code < 600 ? 'bad' : null;
    if (role === 'error') return !isBesideValue ? null : code === 0 ? 'good' : 'unclear';
    if (role !== 'quality' && role !== 'status') return code === 0 || code === 1 ? verdictOfFlag(mark, code === 1) : null;
    if (!isBesideValue && word === 'q') return this.#judgeLoneQ(mark, code);
    // On its own, `status` is the state of a machine.
    if (!isBesideValue && (word === 'status' || fields.hasStatistics || (word === 'qc' && fields.find('qb')))) return null;
    if (isUaFailure(code)) return 'bad';
    if (role === 'status' && !isBesideValue) return null;
    return code !== 0 && isUaGood(code) ? 'good' : this.#judgeSmallCode(mark, code);
  }

  /**
   * Judges a field `q` that stands among several values.
   * It is taken for a reactive power or a flow, unless it mostly holds quality codes of OPC Classic.
   */
  #judgeLoneQ(mark: Mark, code: number): Verdict {
    const history = this.#historyOf(mark);
    const weight = history.classicWeight;
    if (CLASSIC_BAD.has(code)) return weight > 0 ? 'fault' : null;
    const isGood = CLASSIC_GOOD.has(code);
    const step = code === 192 ? 2 : isGood && weight > 0 ? 0 : -1;
    history.classicWeight = Math.max(-CLASSIC_WEIGHT_MAX, Math.min(weight + step, CLASSIC_WEIGHT_MAX));
    if (isGood || weight <= 0) return null;
    return isUaFailure(code) ? 'bad' : 'unclear';
  }

  #judgeSmallCode(mark: Mark, code: number): Verdict {
    const { role, word, isBesideValue, fields } = mark;
    const history = this.#historyOf(mark);
    const { hasGoodCode, hasGoodZero, percentages } = history;
    if (CLASSIC_GOOD.has(code) || (word === 'qc' && (code === 2 || code === 3))) {
      history.hasGoodCode = true;
      // If this field's earlier codes were read under another convention, its first known good code shows that they may have been misread.
      // So report that one code as unclear.
      return !hasGoodCode && (hasGoodZero || percentages > 0) ? 'unclear' : 'good';
    }
    if (code === 0 && role === 'status' && (hasGoodZero || !hasGoodCode)) {
      history.hasGoodZero = true;
      return hasGoodCode ? 'fault' : 'good';
    }
    if (word === 'qc' && (code === 0 || code === 1) && (hasGoodCode || fields.find('val'))) return 'bad';
    if (hasGoodCode) return CLASSIC_BAD.has(code) || (code >= 400 && code < 600) ? 'bad' : 'unclear';
    if (role === 'status') return 'unclear';
    if (!isBesideValue && word === 'quality' && code >= 0 && code <= 100) {
      const isPercentage = code > CLASSIC_BAD_MAX && code !== 64;
      if (isPercentage) history.percentages++;
      if (isPercentage || percentages > 1) return null;
    }
    if (!isBesideValue && word === 'quality' && fields.keys.length === 1) return null;
    if (code === 0 || code > CLASSIC_BAD_MAX || !CLASSIC_BAD.has(code)) return 'unclear';
    return isBesideValue && code > GRADE_MAX ? 'bad' : 'fault';
  }

  #historyOf({ topic, word }: Mark): History {
    const id = `${topic}\n${word}`;
    return this.#histories.get(id) ?? this.#histories.set(id, { hasGoodCode: false, hasGoodZero: false, percentages: 0, classicWeight: 0 });
  }
}

function verdictOfWord(mark: Mark, text: string): Verdict {
  const { isBesideValue, fields } = mark;
  const verdict = verdictOfText(mark, text) ?? (mark.hasGoodCodes && isAlarmCode(mark, text) ? 'unclear' : null);
  return verdict === 'unclear' && !isBesideValue && (fields.hasStatistics || fields.keys.length === 1) ? null : verdict;
}

/**
 * Returns whether a text reports a limit alarm.
 * An alarm normally says nothing about quality, but if the owner has listed the good codes, that list applies to alarms too.
 */
function isAlarmCode({ role, isBesideValue }: Mark, text: string): boolean {
  const { word } = keyOf(text.slice(0, 100));
  if (!ALARM.test(word) || role === 'state' || role === 'code') return false;
  return role === 'quality' || role === 'valid' || (isBesideValue && !(role === 'status' && STATE.test(word)));
}

function listedIn(good: readonly string[], value: Json | undefined): Verdict {
  const codes = (isObject(value) ? Object.values(value) : [value]).filter((code) => typeof code !== 'object');
  return codes.some((code) => good.some((each) => each.toLowerCase() === String(code).toLowerCase())) ? 'good' : 'bad';
}
