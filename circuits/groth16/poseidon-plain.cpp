// This WebAssembly module replaces poseidon.cpp on processors without vector instructions or fused multiply-add.
#include "field.h"
#include "module.h"

struct Arithmetic {
  typedef Fr Value;
  typedef Fr Constant;
  static constexpr int lanes = 1;
  static constexpr Fr entry = {{0x1bb8e645ae216da7, 0x53fe3ab1e35c59e3, 0x8c49833d53bb8085, 0x0216d0b17f4e44a5}}; // Fr::entry()

  static Fr constant(const Fr &x) { return x; }
  static Fr plus(const Fr &x, const Fr &y) { return x + y; }
  static Fr weightedSum(const Fr *weights, const Fr *values, int stride, int count) {
    Fr sum = Fr::zero();
    for (int k = 0; k < count; k++) sum = sum + weights[k] * values[k * stride];
    return sum;
  }
  static Fr read(const Fr *number, int, int) { return entry * *number; }
  static Fr number(const Fr &x, int) { return x.plain(); }
};

#include "poseidon.h"

EXPORT(usable) int usable() { return true; }
