// This WebAssembly module does the ceremony's arithmetic on lists of points. core/platform/proving/ceremony/arithmetic.ts
// uses it. Points are encoded as in a proving key. Scalars are below the group order r, and are not in Montgomery form.
// Each arithmetic function takes these arguments: the address of scratch memory, the address for the result, the
// number of points, and the addresses of the inputs.
#include "linear-combinations.h"
#include "module.h"
#include "window-sum.h"

// Returns whether this processor has fused multiply-add, which the module needs. Call this function first.
EXPORT(usable) int usable() { return roundsOnce(); }

// These two functions compute many sums at once, each with a few terms of the form scalar * point. See linear-combinations.h.
EXPORT(combineG1) void combineG1(LinearCombinations<G1> *scratch, Point<Fq> *out, u32 n, Point<Fq> *points, Fr *scalars, u32 *sumOf) {
  scratch->compute(out, points, scalars, sumOf, n);
}
EXPORT(combineG2) void combineG2(LinearCombinations<G2> *scratch, Point<Fq2> *out, u32 n, Point<Fq2> *points, Fr *scalars, u32 *sumOf) {
  scratch->compute(out, points, scalars, sumOf, n);
}

// Computes the sum of scalars[i] * points[i] over all n points.
template <class G, class F> static void sum(WindowSum<G> *scratch, Point<F> *out, u32 n, Point<F> *points, Fr *scalars) {
  *out = scratch->total({points, scalars, n}, n < 8192 ? 32 : 20);
}
EXPORT(sumG1) void sumG1(WindowSum<G1> *scratch, Point<Fq> *out, u32 n, Point<Fq> *points, Fr *scalars) { sum(scratch, out, n, points, scalars); }
EXPORT(sumG2) void sumG2(WindowSum<G2> *scratch, Point<Fq2> *out, u32 n, Point<Fq2> *points, Fr *scalars) { sum(scratch, out, n, points, scalars); }

static bool isReduced(const Fq &x) { return x == Fq::reduced(x.v[0], x.v[1], x.v[2], x.v[3]); }
static bool isReduced(const Fq2 &x) { return isReduced(x.a) && isReduced(x.b); }

// Returns whether all points are valid. A valid point is infinity, or has coordinates below q with y^2 = x^3 + b.
template <class F> static bool onCurve(const Point<F> *points, u32 n, const F &b) {
  for (u32 i = 0; i < n; i++) {
    const auto &[x, y] = points[i];
    if (x.isZero() && y.isZero()) continue;
    if (!isReduced(x) || !isReduced(y) || !(y.square() == x.square() * x + b)) return false;
  }
  return true;
}
EXPORT(onCurveG1) void onCurveG1(void *, bool *out, u32 n, Point<Fq> *points) { *out = onCurve(points, n, Fq::of(3)); }
EXPORT(onCurveG2) void onCurveG2(void *, bool *out, u32 n, Point<Fq2> *points) {
  *out = onCurve(points, n, Fq2{Fq::of(3), Fq::zero()} * Fq2{Fq::of(9), Fq::one()}.inverse());
}
