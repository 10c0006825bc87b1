// Fixed-base scalar multiplication: multiplies one point by many scalars, using a precomputed table.
#pragma once
#include "window-sum.h"

// Each scalar is split into 13-bit digits (see `bits`). A digit's position w is called a window. For each digit and
// each window, the table stores digit * 2^(bits * w) * point. So scalar * point is the sum of one table entry per
// window. Thousands of scalars are processed in one batch, so their additions can share one division (see Adder).
template <class G> class Multiples {
  typedef typename G::Number F;
  typedef typename G::Vector V;
  typedef typename Adder<G>::Point P;
  static const int bits = 13, maxWindows = 20, entries = 1 << (bits - 1), batch = 4096;
  Adder<G> adder;
  P table[maxWindows][entries], sum[batch], negative[batch];
  Fr biased[batch];

  static P stored(const Point<F> &p) {
    return {V::same(V::limbs(p.x)).centred().get(0), V::same(V::limbs(p.y)).centred().get(0)};
  }

public:
  void start(Jacobian<F> point) {
    adder.start();
    for (P *window : table) {
      window[0] = stored(point.affine());
      for (int i = 0; i < bits; i++) point = point.twice();
    }
    for (int known = 1; known < entries; known *= 2) {
      for (P *window : table)
        for (int i = 0; i < known; i++) adder.add(window + known + i, window + known - 1, window + i);
      adder.flush();
    }
  }

  // Writes scalar[i] * point in the proving key's format, and returns the address after the last point.
  char *write(char *out, const Fr *scalars, u32 n) {
    const Windows windows = Windows::of(bits);
    u64 bias[4];
    windows.bias(bias);
    for (; n; n -= n < batch ? n : batch, scalars += batch) {
      int count = n < batch ? n : batch;
      for (int i = 0; i < count; i++) biased[i] = withBias(scalars[i].plain(), bias);
      __builtin_memset(sum, 0, sizeof sum);
      for (int w = 0; w < windows.count; w++) {
        for (int i = 0; i < count; i++) {
          int digit = windows.digit(biased[i].v, w);
          if (digit > 0) adder.add(sum + i, sum + i, table[w] + digit - 1);
          if (digit < 0) {
            const P &p = table[w][-digit - 1];
            negative[i] = {p.x, (V{} - V::same(p.y)).get(0)};
            adder.add(sum + i, sum + i, negative + i);
          }
        }
        adder.flush();
      }
      for (int i = 0; i < count; i++, out += sizeof(Point<F>)) {
        Point<F> p = {V::number(sum[i].x), V::number(sum[i].y)};
        __builtin_memcpy(out, &p, sizeof p);
      }
    }
    return out;
  }
};
