/** Describes the precision of a number column for the command line, such as "with 2 decimal places" or "ROUNDED to multiples of 100". */

/** `step` is the smallest difference that the column stores, such as `0.01` or `100`. */
export function describePrecision(step: string, isRounded = false): string {
  const places = /^0\.0*1$/.test(step) ? step.length - 2 : 0;
  if (places > 0) return `${isRounded ? 'ROUNDED to' : 'with'} ${places} decimal place${places === 1 ? '' : 's'}`;
  return `${isRounded ? 'ROUNDED to' : 'in'} ${step === '1' ? 'whole numbers' : `multiples of ${step}`}`;
}
