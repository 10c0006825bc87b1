/** Exact arithmetic with integers of any size. */

/** Rounds a / b down. b must be positive. */
export function floorDivide(a: bigint, b: bigint): bigint {
  const quotient = a / b;
  return a % b < 0n ? quotient - 1n : quotient;
}

/** Rounds a / b up. b must be positive. */
export function ceilDivide(a: bigint, b: bigint): bigint {
  return -floorDivide(-a, b);
}

/** Rounds a / b to the nearest integer, and a half to the even one. b must be positive. */
export function roundDivide(a: bigint, b: bigint): bigint {
  const floor = floorDivide(a, b);
  const twice = 2n * (a - floor * b);
  return twice > b || (twice === b && floor % 2n !== 0n) ? floor + 1n : floor;
}

export function greatestCommonDivisor(a: bigint, b: bigint): bigint {
  let left = a < 0n ? -a : a;
  let right = b < 0n ? -b : b;
  while (right !== 0n) [left, right] = [right, left % right];
  return left;
}

const powersOfTen = Array.from({ length: 40 }, (_, exponent) => 10n ** BigInt(exponent));

/** Returns 10^exponent. The exponent must not be negative. */
export function powerOfTen(exponent: number): bigint {
  return powersOfTen[exponent] ?? 10n ** BigInt(exponent);
}

export function greater(a: bigint, b: bigint): bigint {
  if (a > b) return a;
  return b;
}

export function lesser(a: bigint, b: bigint): bigint {
  if (a < b) return a;
  return b;
}
