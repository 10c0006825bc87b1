// Fixed-base scalar multiplication: multiplies one point by many scalars, using a precomputed table.
#pragma once
#include "window-sum.h"

// Each scalar is split into 20 digits of up to 13 bits (see Window). For each digit and each window, the table stores
// digit * 2^(the window's first bit) * point. So scalar * point is the sum of one table entry per window.
// Thousands of scalars are processed in one batch, so their additions can share one division (see Adder).
template <class G> class Multiples {
  typedef typename G::Number F;
  typedef typename G::Vector V;
  typedef typename Adder<G>::Point P;
  static const int windows = 20, entries = 1 << 12, batch = 4096;
  Adder<G> adder;
  P table[windows][entries], sum[batch], negative[batch];
  Fr plain[batch];

  static P stored(const Point<F> &p) {
    return {V::same(V::limbs(p.x)).centred().get(0), V::same(V::limbs(p.y)).centred().get(0)};
  }

public:
  void start(Jacobian<F> point) {
    adder.start();
    for (int w = 0; w < windows; w++) {
      table[w][0] = stored(point.affine());
      for (int i = 0; i < Window::of(w, windows).bits; i++) point = point.twice();
    }
    for (int known = 1; known < entries; known *= 2) {
      for (P *window : table)
        for (int i = 0; i < known; i++) adder.add(window + known + i, window + known - 1, window + i);
      adder.flush();
    }
  }

  // Writes scalar[i] * point in the proving key's format, and returns the address after the last point.
  char *write(char *out, const Fr *scalars, u32 n) {
    for (; n; n -= n < batch ? n : batch, scalars += batch) {
      int count = n < batch ? n : batch;
      for (int i = 0; i < count; i++) plain[i] = scalars[i].plain();
      __builtin_memset(sum, 0, sizeof sum);
      for (int w = 0; w < windows; w++) {
        for (int i = 0; i < count; i++) {
          int digit = Window::of(w, windows).digit(plain[i]);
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
