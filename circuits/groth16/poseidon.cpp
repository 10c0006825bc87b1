// This WebAssembly module computes Poseidon hashes, two at a time. core/platform/proving/poseidon.ts calls it.
#include "lanes.h"
#include "module.h"

struct Arithmetic {
  typedef Lanes<PrimeR> Value;
  typedef Limbs Constant;
  static constexpr int lanes = LANES;
  // 2^510 mod r. A product with this factor is in the Montgomery form of lanes.h.
  static constexpr Limbs entry = {{1890019275463530.0, 2202221635937020.0, 1474277093945890.0, 1295124088299130.0, 222017539375615.0}};

  static Limbs constant(const Fr &x) { return Value::same(Value::limbs(x.half())).centred().get(0); }
  static INLINE Value plus(const Value &x, const Limbs &y) { return (x + Value::same(y)).centred(); }
  static INLINE Value weightedSum(const Limbs *weights, const Value *values, int stride, int count) {
    return Value::weightedSum(weights, values, stride, count);
  }

  // Fills the first `count` lanes with numbers that are `stride` apart. The other lanes repeat the first number.
  static Value read(const Fr *numbers, int stride, int count) {
    Words words[4];
    for (int lane = 0; lane < lanes; lane++)
      for (int i = 0; i < 4; i++) words[i][lane] = numbers[lane < count ? lane * stride : 0].v[i];
    return Value::of(words) * Value::same(entry);
  }
  static Fr number(const Value &x, int lane) { return Value::number((x * Value::same({{1}})).centred().get(lane)); }
};

#include "poseidon.h"

// Returns whether this processor has fused multiply-add, which the module needs. Call this function first.
EXPORT(usable) int usable() { return roundsOnce(); }
