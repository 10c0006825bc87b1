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
struct Window {
  int first, bits;

  // A scalar has 254 bits and a sign bit of 0. Divides these evenly into `count` windows, and returns window w.
  static Window of(int w, int count) { return {255 * w / count, 255 * (w + 1) / count - 255 * w / count}; }

  // Returns the window's bits as a signed number, plus the bit below them (Booth's recoding). That bit is the sign of
  // the window below, so no window needs a carry from another window.
  INLINE int digit(const Fr &scalar) const {
    const int end = first + bits, byte = end > 64 ? (end - 57) / 8 : 0;
    u64 word;
    __builtin_memcpy(&word, (const char *)&scalar + byte, 8);
    return ((int)((int64_t)(word << (64 + 8 * byte - end)) >> (63 - bits)) + 1) >> 1;
  }
};

// A list of terms scalars[i] * points[i]. The points are encoded as in a proving key.
template <class F> struct Terms {
  const Point<F> *points;
  const Fr *scalars;
  u32 n;
};

// Returns the total of `count` windows. sumOf(w) returns the sum of window w.
template <class SumOf> auto joinWindows(int count, SumOf sumOf) {
  auto total = sumOf(count - 1);
  for (int w = count - 2; w >= 0; w--) {
    for (int bit = Window::of(w, count).bits; bit; bit--) total = total.twice();
    total = total + sumOf(w);
  }
  return total;
}

template <class G> class WindowSum {
public:
  static const int maxBits = sizeof(typename G::Number) == sizeof(Fq) ? 15 : 13; // more buckets would not fit in the cache

private:
  typedef typename G::Number F;
  typedef typename G::Vector V;
  typedef typename Adder<G>::Point P;
  static const int batch = 1024, maxBuckets = 1 << (maxBits - 1), poolSize = maxBuckets + 2 * batch, stretch = 16;
  Adder<G> adder;
  P pool[poolSize], space[maxBuckets / 4];
  P *unused[poolSize], *bucket[maxBuckets]; // both point into `pool`; an empty bucket is null
  struct Addition {
    u32 bucket;
    P *sum, *operand;
  } queued[batch];
  int unusedCount, queuedCount;

  // Puts a point into bucket b. If the bucket has a point already, both leave it and are queued for addition.
  // The bucket can take more points meanwhile, so batches stay full even if all points belong to one bucket.
  INLINE void put(u32 b, P *point) {
    P *other = bucket[b];
    bucket[b] = other ? nullptr : point;
    if (other) queued[queuedCount++] = {b, other, point};
  }

  // Reads a byte from each cache line of a point. In a short loop, the processor waits for many lines at once.
  static INLINE void prefetch(const P *point) {
    const volatile char *bytes = (const char *)point;
    UNROLL
    for (u32 i = 0; i < sizeof(P); i += 64) (void)bytes[i];
    (void)bytes[sizeof(P) - 1];
  }

  // Computes the queued additions, and puts their sums back. That may queue further additions.
  void addQueued() {
    const int count = queuedCount;
    for (int i = 0; i < count; i++) prefetch(queued[i].sum);
    for (int i = 0; i < count; i++) adder.add(queued[i].sum, queued[i].sum, queued[i].operand);
    adder.flush();
    queuedCount = 0;
    for (int i = 0; i < count; i++) {
      unused[unusedCount++] = queued[i].operand;
      put(queued[i].bucket, queued[i].sum);
    }
  }

  void putAll(Terms<F> terms, Window window) {
    const auto [points, scalars, n] = terms;
    for (u32 i = 0; i < n; i++) {
      const int digit = window.digit(scalars[i]);
      if (!digit || !load(*unused[unusedCount - 1], (const char *)(points + i), digit < 0)) continue;
      put(__builtin_abs(digit) - 1, unused[--unusedCount]);
      while (queuedCount == batch) addQueued();
    }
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
    Words w[4];
    UNROLL
    for (int i = 0; i < 4; i++) w[i] = Words{((const u64 *)px)[i], ((const u64 *)py)[i]};
    Lanes<PrimeQ> both = Lanes<PrimeQ>::of(w).centred();
    const Doubles sign = {1, 1 - 2.0 * negate}; // the sign is random, so a branch would be slow
    UNROLL
    for (Doubles &limb : both.v) limb *= sign;
    x = both.get(0), y = both.get(1);
    return (w[0] | w[1] | w[2] | w[3])[1];
  }

  static Jacobian<F> scalar(const P *p) {
    return !p || p->isInfinity() ? Jacobian<F>::infinity() : Jacobian<F>{V::number(p->x), V::number(p->y), F::one()};
  }

  // Returns 1*b[0] + 2*b[1] + ... + n*b[n-1] for the buckets b, using running sums. Going backwards through b, `run` is
  // the sum of the points so far, and `total` is the sum of all values of `run`.
  // To batch the additions, b is split into stretches of 16 points, and all stretches are processed together. Within
  // each stretch, the points get the weights 1 to 16. In stretch s (counted from 0), each weight is then too small by
  // 16 * s. A recursive call on the sums of the stretches adds that missing part.
  Jacobian<F> weighted(int n, P *space) {
    typedef Jacobian<F> J;
    if (n < 2 * stretch) {
      J run = J::infinity(), total = run;
      for (int i = n - 1; i >= 0; i--) total = total + (run = run + scalar(bucket[i]));
      return total;
    }
    int count = (n + stretch - 1) / stretch;
    P *run = space, *total = space + count;
    __builtin_memset(space, 0, 2 * count * sizeof(P));
    for (int i = stretch - 1; i >= -1; i--) {
      for (int b = i; i >= 0 && b < n; b += stretch) prefetch(bucket[b] ? bucket[b] : run);
      for (int s = 0; s < count; s++) {
        adder.add(total + s, total + s, run + s);
        if (i >= 0 && s * stretch + i < n && bucket[s * stretch + i]) adder.add(run + s, run + s, bucket[s * stretch + i]);
      }
      adder.flush();
    }
    for (int m = count; m > 1; m = (m + 1) / 2) {
      for (int s = 0; s < m / 2; s++) adder.add(total + s, total + s, total + (m + 1) / 2 + s);
      adder.flush();
    }
    for (int s = 1; s < count; s++) bucket[s - 1] = run + s;
    J places = weighted(count - 1, space + 2 * count);
    for (int i = 1; i < stretch; i *= 2) places = places.twice();
    return places + scalar(total);
  }

public:
  // Returns the sum of one window over `count` lists.
  Jacobian<F> sum(const Terms<F> *lists, int count, Window window) {
    const int buckets = 1 << (window.bits - 1), points = buckets + 2 * batch;
    adder.start();
    queuedCount = 0;
    __builtin_memset(bucket, 0, buckets * sizeof(P *));
    for (unusedCount = 0; unusedCount < points; unusedCount++) unused[unusedCount] = pool + unusedCount;
    for (int i = 0; i < count; i++) putAll(lists[i], window);
    while (queuedCount) addQueued();
    return weighted(buckets, space);
  }

  // Returns the whole sum of one list, computed in `count` windows.
  Point<F> total(Terms<F> terms, int count) {
    return joinWindows(count, [&](int w) { return sum(&terms, 1, Window::of(w, count)); }).affine();
  }
};
