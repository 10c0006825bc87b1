/**
 * Describes the precision of a column's values in the user's language.
 * Where possible, the text counts decimal places, because "7 decimal places" is easier to read than "0.0000001".
 */
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDecimal } from '../../model/figures.ts';

/** Returns a function that describes a column. `step` is the smallest difference that the column stores, such as `0.01` or `100`. */
export function usePrecisionText(): (column: string, step: string, isRounded?: boolean) => string {
  const t = useTexts('previews');
  const language = useLanguage();
  return (column, step, isRounded = false) => {
    const kind = isRounded ? 'rounded' : 'exact';
    if (/^0\.0*1$/.test(step)) return t(`${kind}.decimals`, { column, count: step.length - 2 });
    return step === '1' ? t(`${kind}.whole`, { column }) : t(`${kind}.multiples`, { column, step: localDecimal(step, language) });
  };
}
