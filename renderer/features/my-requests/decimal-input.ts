/** Chooses the decimal separator for typed numbers. */
import type { DecimalMark } from '../../../core/dataset/decimal.ts';
import { decimalMark } from '../../model/figures.ts';

export function decimalMarkOf(language: string): DecimalMark {
  return decimalMark(language) === ',' ? ',' : '.';
}
