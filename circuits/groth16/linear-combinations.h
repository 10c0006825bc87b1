// Computes many sums at once. Each sum has a few terms of the form scalar * point. The running time depends on the scalars.
#pragma once
#include "curve.h"

// The GLV method speeds up the multiplication of a point by a scalar k. Multiplying a point by a certain constant,
// lambda, is cheap: just multiply the point's x coordinate by a cube root of unity. So k is written as
// low + lambda * high, where both parts are between -2^127 and 2^127. Such short scalars need half as many doublings.
struct SplitScalar {
  __int128 low, high;

  // k must be below r and not in Montgomery form. If k or -k (modulo r) is small, both parts are small too.
  static SplitScalar of(Fr k) {
    const bool negative = k.v[3] > PrimeR::p[3] / 2;
    if (negative) k = -k;
    // As values of (low, high), the pairs (a, -b) and (a + b, a) both represent the scalar 0. Start with (k, 0), and
    // subtract multiples of these two pairs to make both parts small.
    const u128 a = 0x89d3256894d213e3, b = (u128)0x6f4d8248eeb859fc << 64 | 0x8211bbeb7d4f1128;
    const u128 m = upperProduct(k, {0xd91d232ec7e0b3d7, 2, 0});                  // k * a / r
    const u128 n = upperProduct(k, {0x7a7bd9d4391eb18d, 0x4ccef014a773d2cf, 2}); // k * b / r
    const __int128 low = ((u128)k.v[1] << 64 | k.v[0]) - m * a - n * (a + b), high = m * b - n * a;
    return negative ? SplitScalar{-low, -high} : SplitScalar{low, high};
  }

  static Fq cubeRoot(G1) { return Fq::entry() * Fq{{0x5763473177fffffe, 0xd4f263f1acdb5c4f, 0x59e26bcea0d48bac, 0}}; }
  static Fq2 cubeRoot(G2) { return {cubeRoot(G1{}).square(), Fq::zero()}; }

private:
  // Returns k * factor / 2^256, rounded down.
  static u128 upperProduct(const Fr &k, const u64 (&factor)[3]) {
    u64 limb[7] = {};
    for (int i = 0; i < 3; i++) {
      u128 carry = 0;
      for (int j = 0; j < 4; j++) carry += wide(factor[i], k.v[j]) + limb[i + j], limb[i + j] = (u64)carry, carry >>= 64;
      limb[i + 4] = (u64)carry;
    }
    return (u128)limb[5] << 64 | limb[4];
  }
};

// Straus's method computes a sum one bit at a time. For each bit it doubles the whole sum once, instead of doubling
// each term. All sums process the same bit together, so their additions can share one division (see Adder).
// Each term is split into two "halves", one for `low` and one for `high` (see SplitScalar).
template <class G> class LinearCombinations {
  typedef typename G::Number F;
  typedef typename G::Vector V;
  typedef typename Adder<G>::Point P;
  static const int maxTerms = 4096, maxHalves = 2 * maxTerms, bits = 128, tableSize = 8;
  Adder<G> adder;
  P table[tableSize][maxHalves]; // for each half: its point multiplied by 1, 3, ..., 15
  P sums[maxTerms], work[maxHalves];
  signed char digits[bits][maxHalves];
  unsigned char lastEntry[maxTerms]; // for each term: the index of the highest table entry that it needs
  int topBit;
  struct Run {
    u32 sum, start, length;
  } runs[maxTerms];

  // Writes k in non-adjacent form. Each digit is 0 or an odd number from -15 to 15. About five digits in six are 0.
  void writeDigits(__int128 k, int half) {
    for (int bit = 0; k; bit++, k >>= 1) {
      if (!(k & 1)) continue;
      const int digit = (int)((k + 16) & 31) - 16, entry = __builtin_abs(digit) / 2;
      digits[bit][half] = digit, k -= digit;
      if (entry > lastEntry[half / 2]) lastEntry[half / 2] = entry;
      if (bit > topBit) topBit = bit;
    }
  }

  void fillTable(const Point<F> *points, int n) {
    auto stored = [](const F &x) { return V::same(V::limbs(x)).centred().get(0); };
    for (int i = 0; i < n; i++) {
      P *point = table[0] + 2 * i;
      *point = {stored(points[i].x), stored(points[i].y)};
      if (lastEntry[i]) adder.add(work + i, point, point);
    }
    const V root = V::same(stored(SplitScalar::cubeRoot(G{}).half())); // halved for the Montgomery form of lanes.h
    for (int entry = 0; entry < tableSize; entry++) {
      adder.flush();
      for (int i = 0; i < n; i++) {
        P *point = table[entry] + 2 * i;
        if (entry <= lastEntry[i]) point[1] = {(V::same(point->x) * root).centred().get(0), point->y};
        if (entry < lastEntry[i]) adder.add(table[entry + 1] + 2 * i, point, work + i);
      }
    }
  }

  // Processes one bit position. Each non-zero digit selects a table entry. The selected entries of one sum are called
  // a run. The entries of a run are added in pairs until one point is left. That point is then added to the sum.
  void addDigits(const signed char *digit, const u32 *sumOf, int n) {
    Run *end = runs;
    u32 used = 0, longest = 0;
    for (int half = 0; half < 2 * n; half++) {
      if (!digit[half]) continue;
      if (end == runs || end[-1].sum != sumOf[half / 2]) *end++ = {sumOf[half / 2], used, 0};
      if (++end[-1].length > longest) longest = end[-1].length;
      P &point = work[used++] = table[__builtin_abs(digit[half]) / 2][half];
      if (digit[half] < 0) point.y = (V{} - V::same(point.y)).get(0);
    }
    for (u32 step = 1; step < longest; step *= 2) {
      for (Run *run = runs; run < end; run++)
        for (u32 i = run->start; i + step < run->start + run->length; i += 2 * step) adder.add(work + i, work + i, work + i + step);
      adder.flush();
    }
    for (Run *run = runs; run < end; run++) adder.add(sums + run->sum, sums + run->sum, work + run->start);
    adder.flush();
  }

public:
  // Term i is scalars[i] * points[i], and is added to the result out[sumOf[i]]. sumOf[0] must be 0, and each later
  // value must equal the previous value or exceed it by 1.
  void compute(Point<F> *out, const Point<F> *points, const Fr *scalars, const u32 *sumOf, int n) {
    if (n < 1 || n > maxTerms) __builtin_trap();
    const u32 count = sumOf[n - 1] + 1;
    adder.start();
    topBit = 0;
    __builtin_memset(digits, 0, sizeof digits);
    __builtin_memset(lastEntry, 0, sizeof lastEntry);
    __builtin_memset(sums, 0, count * sizeof(P));
    for (int i = 0; i < n; i++) {
      const SplitScalar k = SplitScalar::of(scalars[i]);
      writeDigits(k.low, 2 * i), writeDigits(k.high, 2 * i + 1);
    }
    fillTable(points, n);
    for (int bit = topBit; bit >= 0; bit--) {
      for (P *sum = sums; sum < sums + count; sum++) adder.add(sum, sum, sum);
      adder.flush();
      addDigits(digits[bit], sumOf, n);
    }
    for (u32 i = 0; i < count; i++) out[i] = {V::number(sums[i].x), V::number(sums[i].y)};
  }
};
