// The ceremony's arithmetic on lists of points, as a WebAssembly module (core/adapters/ceremony/arithmetic.ts drives it).
// Points have the format of a proving key. Scalars are below r and not in Montgomery form.
// Each function takes scratch memory, the address of its result, the number of points, and its inputs.
#include "linear-combinations.h"
#include "module.h"
#include "window-sum.h"

// Whether this processor has fused multiply-add. Call this first.
EXPORT(usable) int usable() { return roundsOnce(); }

// Many short sums; see linear-combinations.h.
EXPORT(combineG1) void combineG1(LinearCombinations<G1> *scratch, Point<Fq> *out, u32 n, Point<Fq> *points, Fr *scalars, u32 *sumOf) {
  scratch->compute(out, points, scalars, sumOf, n);
}
EXPORT(combineG2) void combineG2(LinearCombinations<G2> *scratch, Point<Fq2> *out, u32 n, Point<Fq2> *points, Fr *scalars, u32 *sumOf) {
  scratch->compute(out, points, scalars, sumOf, n);
}

// One long sum of scalar[i] * point[i]. The call overwrites the scalars.
template <class G, class F> static void sum(WindowSum<G> *scratch, Point<F> *out, u32 n, const char *points, Fr *scalars) {
  const Windows windows = Windows::of(n < 8192 ? 8 : 13);
  u64 bias[4];
  windows.bias(bias);
  for (u32 i = 0; i < n; i++) scalars[i] = withBias(scalars[i], bias);
  Jacobian<F> total = Jacobian<F>::infinity();
  for (int w = windows.count - 1; w >= 0; w--) {
    for (int bit = 0; bit < windows.bits; bit++) total = total.twice();
    total = total + scratch->sum(points, scalars, n, windows, w, (u32 *)(scratch + 1));
  }
  *out = total.affine();
}
EXPORT(sumG1) void sumG1(WindowSum<G1> *scratch, Point<Fq> *out, u32 n, char *points, Fr *scalars) { sum(scratch, out, n, points, scalars); }
EXPORT(sumG2) void sumG2(WindowSum<G2> *scratch, Point<Fq2> *out, u32 n, char *points, Fr *scalars) { sum(scratch, out, n, points, scalars); }

static bool isReduced(const Fq &x) { return x == Fq::reduced(x.v[0], x.v[1], x.v[2], x.v[3]); }
static bool isReduced(const Fq2 &x) { return isReduced(x.a) && isReduced(x.b); }

// Whether each point is infinity or satisfies y^2 = x^3 + b, with coordinates below q.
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
