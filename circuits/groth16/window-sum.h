// Multi-scalar multiplication: computes the sum of scalar[i] * point[i] over many points.
#pragma once
#include "curve.h"

// Pippenger's method writes each scalar in signed digits of c bits. Each digit position w is called a window, and has
// its own sum:
//   1. There is one bucket for each absolute value that a digit can have.
//   2. Digit w of each scalar selects a bucket. The scalar's point is added to that bucket, or subtracted from it if
//      the digit is negative.
//   3. The window's sum is 1*bucket[1] + 2*bucket[2] + ...
// A digit of zero needs no addition. Small scalars, such as 0 and 1, are therefore fast without any special code.
//
// The caller must first add a "bias" to each scalar. The bias is a number in which every digit is 2^(c-1).
// To get a signed digit, digit() reads c bits of the biased scalar and subtracts 2^(c-1). So no window needs a carry
// from another window.
struct Windows {
  int bits, count;

  static Windows of(int bits) { return {bits, (255 + bits - 1) / bits}; }

  void bias(u64 k[4]) const {
    k[0] = k[1] = k[2] = k[3] = 0;
    for (int w = 0; w < count; w++) {
      int at = w * bits + bits - 1;
      if (at < 256) k[at / 64] |= (u64)1 << (at % 64);
    }
  }

  int digit(const u64 s[4], int w) const {
    int at = w * bits, i = at / 64, shift = at % 64;
    u64 d = s[i] >> shift;
    if (shift + bits > 64 && i < 3) d |= s[i + 1] << (64 - shift);
    return (int)(d & (((u64)1 << bits) - 1)) - (at + bits <= 256 ? 1 << (bits - 1) : 0);
  }
};

inline Fr withBias(const Fr &x, const u64 bias[4]) {
  Fr t;
  u128 s = 0;
  for (int i = 0; i < 4; i++) s += (u128)x.v[i] + bias[i], t.v[i] = (u64)s, s >>= 64;
  return t;
}

template <class G> class WindowSum {
  typedef typename G::Number F;
  typedef typename G::Vector V;
  typedef typename Adder<G>::Point P;
  static const int ahead = 32, pieceSize = 8192, maxBuckets = 1 << 13, stretch = 16;
  static const u32 negative = 1u << 31;
  Adder<G> adder;
  P pieces[2][pieceSize], bucket[maxBuckets], space[maxBuckets / 4];
  u32 start[maxBuckets + 2];
  volatile char touched;
  struct Group {
    u32 bucket, length;
  } group[pieceSize];

  // Adds up each group, and stores the sum in the group's bucket. A group is a run of consecutive points that belong to
  // the same bucket. Each round adds the points in pairs, which halves the length of every group.
  void sumGroups(int groups) {
    P *from = pieces[0], *to = pieces[1];
    for (bool more = true; more;) {
      more = false;
      P *in = from, *out = to;
      for (int g = 0; g < groups; g++) {
        u32 n = group[g].length;
        for (u32 i = 0; i + 1 < n; i += 2, in += 2) adder.add(out++, in, in + 1);
        if (n & 1) *out++ = *in++;
        group[g].length = (n + 1) / 2;
        more |= n > 2;
      }
      adder.flush();
      P *t = from;
      from = to, to = t;
    }
    for (int g = 0; g < groups; g++) bucket[group[g].bucket] = from[g];
  }

  // Loads a point of the proving key, and negates it if `negate` is set. Returns false for the point at infinity.
  static INLINE bool load(Adder<G1>::Point &p, const char *from, bool negate) {
    return coordinates(p.x, p.y, from, from + 32, negate);
  }
  static INLINE bool load(Adder<G2>::Point &p, const char *from, bool negate) {
    bool a = coordinates(p.x.a, p.y.a, from, from + 64, negate), b = coordinates(p.x.b, p.y.b, from + 32, from + 96, negate);
    return a || b;
  }
  static INLINE bool coordinates(Limbs &x, Limbs &y, const char *px, const char *py, bool negate) {
    u64 a[4], b[4];
    __builtin_memcpy(a, px, 32);
    __builtin_memcpy(b, py, 32);
    Words w[4] = {};
    for (int i = 0; i < 4; i++) w[i][0] = a[i], w[i][1] = b[i];
    Lanes<PrimeQ> both = Lanes<PrimeQ>::of(w).centred();
    x = both.get(0), y = both.get(1);
    for (double &limb : y.v) limb *= 1 - 2 * negate; // the sign is random, so a branch would be slow
    return b[0] | b[1] | b[2] | b[3];
  }

  // Prefetches the next points by reading a few bytes of each.
  void touch(const char *points, const u32 *i, const u32 *end) {
    if (end > i + ahead) end = i + ahead;
    char t = 0;
    for (; i < end; i++) {
      const char *p = points + (u64)(*i & ~negative) * sizeof(Point<F>);
      for (u32 k = 0; k < sizeof(Point<F>); k += 64) t ^= p[k];
      t ^= p[sizeof(Point<F>) - 1];
    }
    touched = t;
  }

  static Jacobian<F> scalar(const P &p) {
    return p.isInfinity() ? Jacobian<F>::infinity() : Jacobian<F>{V::number(p.x), V::number(p.y), F::one()};
  }

  // Returns 1*b[0] + 2*b[1] + ... + n*b[n-1], using running sums. Going backwards through b, `run` is the sum of the
  // points so far, and `total` is the sum of all values of `run`.
  // To batch the additions, b is split into stretches of 16 points, and all stretches are processed together. Within
  // each stretch, the points get the weights 1 to 16. In stretch s (counted from 0), each weight is then too small by
  // 16 * s. A recursive call on the sums of the stretches adds that missing part.
  Jacobian<F> weighted(const P *b, int n, P *space) {
    typedef Jacobian<F> J;
    if (n < 2 * stretch) {
      J run = J::infinity(), total = run;
      for (int i = n - 1; i >= 0; i--) total = total + (run = run + scalar(b[i]));
      return total;
    }
    int count = (n + stretch - 1) / stretch;
    P *run = space, *total = space + count;
    __builtin_memset(space, 0, 2 * count * sizeof(P));
    for (int i = stretch - 1; i >= -1; i--) {
      for (int s = 0; s < count; s++) {
        adder.add(total + s, total + s, run + s);
        if (i >= 0 && s * stretch + i < n) adder.add(run + s, run + s, b + s * stretch + i);
      }
      adder.flush();
    }
    for (int m = count; m > 1; m = (m + 1) / 2) {
      for (int s = 0; s < m / 2; s++) adder.add(total + s, total + s, total + (m + 1) / 2 + s);
      adder.flush();
    }
    J places = weighted(run + 1, count - 1, space + 2 * count);
    for (int i = 1; i < stretch; i *= 2) places = places.twice();
    return places + scalar(total[0]);
  }

public:
  // Returns the sum of window w. `points` is encoded as in a proving key. `order` is scratch space for n indices.
  Jacobian<F> sum(const char *points, const Fr *scalars, u32 n, Windows windows, int w, u32 *order) {
    int buckets = 1 << (windows.bits - 1);
    adder.start();
    // Sort the points by bucket with a counting sort.
    __builtin_memset(start, 0, sizeof(u32) * (buckets + 2));
    for (u32 i = 0; i < n; i++) {
      int d = windows.digit(scalars[i].v, w);
      if (d) start[(d < 0 ? -d : d) + 1]++;
    }
    for (int b = 1; b <= buckets; b++) start[b + 1] += start[b];
    for (u32 i = 0; i < n; i++) {
      int d = windows.digit(scalars[i].v, w);
      if (d) order[start[d < 0 ? -d : d]++] = i | (d & negative);
    }
    // Now start[b] is where bucket b ends.
    __builtin_memset(bucket, 0, buckets * sizeof(P));
    P *piece = pieces[0];
    int used = 0, groups = 0;
    const u32 end = start[buckets];
    for (int b = 1; b <= buckets; b++) {
      u32 length = 0;
      for (u32 i = b > 1 ? start[b - 1] : 0; i < start[b]; i++) {
        // If the buffer `piece` is full, add up its points. Then refill it, starting with this bucket's sum so far.
        if (used == pieceSize) {
          if (length) group[groups++] = {(u32)b - 1, length};
          sumGroups(groups);
          groups = used = length = 0;
          if (!bucket[b - 1].isInfinity()) piece[used++] = bucket[b - 1], length = 1;
        }
        if (i % ahead == 0) touch(points, order + i, order + end);
        if (load(piece[used], points + (u64)(order[i] & ~negative) * sizeof(Point<F>), order[i] & negative)) used++, length++;
      }
      if (length) group[groups++] = {(u32)b - 1, length};
    }
    sumGroups(groups);
    return weighted(bucket, buckets, space);
  }
};
