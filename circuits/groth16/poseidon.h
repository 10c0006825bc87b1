// circomlib's Poseidon hash over BN254, for 1 to 16 inputs (docs/spec/proving.md, "Hashing").
// poseidon.cpp and poseidon-plain.cpp each define the struct `Arithmetic` before they include this file.
//
// The state has t = inputs + 1 elements. A round adds constants, applies the S-box x^5, and multiplies by a matrix.
// A full round has t S-boxes, and a partial round has one. Everything between two S-boxes is linear.
// So the code keeps no state. It writes the input and the output of each S-box to a tape, and computes the next input
// as a weighted sum of a few values on the tape. Such a sum needs only one reduction modulo the prime.
#pragma once
#include "field.h"
#include "module.h"

typedef Arithmetic::Value Value;
typedef Arithmetic::Constant Constant;

constexpr int widthMax = 17, fullRounds = 8;
constexpr int partialRoundsMax = 70, partialRoundsOf[widthMax - 1] = {56, 57, 56, 60, 60, 63, 64, 63, 60, 66, 60, 65, 70, 60, 64, 68};
constexpr int boxesMax = fullRounds * widthMax + partialRoundsMax;
constexpr int leavesMax = 512;

// The Grain shift register from which the Poseidon paper derives all constants (ePrint 2019/458).
class Grain {
  const Fr toMontgomery = Fr::entry();
  u64 low = 0, high = 0; // the 80 bits; bit 0 of `low` is the oldest

  INLINE void push(u64 bit) { low = low >> 1 | high << 63, high = high >> 1 | bit << 15; }
  INLINE u64 next() {
    u64 bit = (low ^ low >> 13 ^ low >> 23 ^ low >> 38 ^ low >> 51 ^ low >> 62) & 1;
    push(bit);
    return bit;
  }
  void put(u32 number, int bits) {
    while (bits--) push(number >> bits & 1);
  }

  // Returns 254 bits, not in Montgomery form. Of each pair of bits, the second counts only if the first is 1.
  SCALAR Fr integer() {
    Fr x = Fr::zero();
    for (int i = 253; i >= 0;) {
      u64 counts = next();
      x.v[i / 64] |= (counts & next()) << i % 64;
      i -= counts;
    }
    return x;
  }

public:
  Grain(int width, int partialRounds) {
    put(1, 2), put(0, 4), put(254, 12), put(width, 12), put(fullRounds, 10), put(partialRounds, 10), put(~0u, 30);
    for (int i = 0; i < 160; i++) next();
  }

  Fr roundConstant() {
    Fr x = integer();
    while (!(x == Fr::reduced(x.v[0], x.v[1], x.v[2], x.v[3]))) x = integer();
    return toMontgomery * x;
  }
  Fr matrixPoint() { return toMontgomery * integer(); }
};

// The hash for one number of inputs. S-box i has its input at tape[2 * i] and its output at tape[2 * i + 1].
class Poseidon {
  // The input of an S-box is: constant + the sum of weights[k] * tape[first + k * stride], for k below `count`.
  struct Step {
    const Constant *weights;
    int first, stride, count;
    Constant constant;
  };
  typedef Fr Matrix[widthMax][widthMax];

  int t, boxes;
  Step steps[boxesMax + 1]; // the last step gives the hash
  Constant weights[widthMax * 5 * widthMax];

  void multiply(const Matrix &matrix, Fr *state) const {
    Fr result[widthMax] = {};
    for (int j = 0; j < t; j++)
      if (!state[j].isZero())
        for (int i = 0; i < t; i++) result[i] = result[i] + matrix[i][j] * state[j];
    for (int i = 0; i < t; i++) state[i] = result[i];
  }

  // Finds the weights around the partial rounds. It follows t partial rounds without constants, for 2t unknowns: the
  // outputs of the full round before them, and the t outputs of their own S-boxes.
  //   entry[k]  gives the input of partial round k from these unknowns.
  //   later[j]  gives element j of the state after any t partial rounds, from their 2t values on the tape.
  void weighPartialRounds(const Matrix &matrix, Fr entry[][2 * widthMax], Fr later[][2 * widthMax]) const {
    Fr effects[2 * widthMax][3 * widthMax] = {}; // for each unknown: its effect on the tape, then on the state
    for (int unknown = 0; unknown < 2 * t; unknown++) {
      Fr *tape = effects[unknown], *state = tape + 2 * t;
      if (unknown < t) state[unknown] = Fr::one();
      multiply(matrix, state);
      for (int k = 0; k < t; k++) {
        entry[k][unknown] = tape[2 * k] = state[0];
        tape[2 * k + 1] = state[0] = unknown == t + k ? Fr::one() : Fr::zero();
        multiply(matrix, state);
      }
    }
    // Gauss-Jordan elimination makes the values on the tape the unknowns.
    for (int pivot = 0; pivot < 2 * t; pivot++) {
      Fr *row = effects[pivot];
      for (int other = pivot + 1; row[pivot].isZero(); other++)
        for (int c = pivot; c < 3 * t; c++) row[c] = row[c] + effects[other][c];
      const Fr inverse = row[pivot].inverse();
      for (int c = pivot; c < 3 * t; c++) row[c] = row[c] * inverse;
      for (int other = 0; other < 2 * t; other++) {
        const Fr factor = effects[other][pivot];
        if (other == pivot || factor.isZero()) continue;
        for (int c = pivot; c < 3 * t; c++) effects[other][c] = effects[other][c] - factor * row[c];
      }
    }
    for (int j = 0; j < t; j++)
      for (int k = 0; k < 2 * t; k++) later[j][k] = effects[k][2 * t + j];
  }

public:
  // Hashes zeros round by round, as the paper does. Each step gets the constant that makes it agree with this run.
  explicit Poseidon(int inputs) : t(inputs + 1) {
    const int partialRounds = partialRoundsOf[inputs - 1], rounds = fullRounds + partialRounds;
    Grain grain(t, partialRounds);
    Fr constants[fullRounds + partialRoundsMax + 1][widthMax] = {}, points[2 * widthMax];
    for (int round = 0; round < rounds; round++)
      for (int j = 0; j < t; j++) constants[round][j] = grain.roundConstant();
    for (int j = 0; j < 2 * t; j++) points[j] = grain.matrixPoint();
    Matrix matrix;
    for (int i = 0; i < t; i++)
      for (int j = 0; j < t; j++) matrix[i][j] = (points[i] + points[t + j]).inverse();
    Fr entry[widthMax][2 * widthMax], later[widthMax][2 * widthMax];
    weighPartialRounds(matrix, entry, later);

    Constant *const ofMatrix = weights, *const ofEntry = ofMatrix + t * t, *const ofLater = ofEntry + 2 * t * t;
    for (int i = 0; i < t; i++) {
      for (int j = 0; j < t; j++) ofMatrix[i * t + j] = Arithmetic::constant(matrix[i][j]);
      for (int j = 0; j < 2 * t; j++) {
        ofEntry[2 * i * t + j] = Arithmetic::constant(entry[i][j]);
        ofLater[2 * i * t + j] = Arithmetic::constant(later[i][j]);
      }
    }

    Fr state[widthMax] = {}, tape[2 * boxesMax + 2];
    int box = 0;
    for (int round = 0; round <= rounds; round++) {
      const int partial = round - fullRounds / 2, end = 2 * box;
      const bool isPartial = partial >= 0 && partial < partialRounds;
      for (int j = 0; j < t; j++) state[j] = state[j] + constants[round][j];
      for (int j = 0; j < (isPartial || round == rounds ? 1 : t); j++, box++) {
        Step &step = steps[box];
        const Fr *row = matrix[j];
        if (round == 0) step = {nullptr, 0, 0, 0, {}};
        else if (partial < 0 || partial > partialRounds) step = {ofMatrix + j * t, end - 2 * t + 1, 2, t, {}};
        else if (partial < t) row = entry[partial], step = {ofEntry + 2 * partial * t, end - 2 * (t + partial) + 1, 2, t + partial, {}};
        else row = later[j] + 1, step = {ofLater + 2 * j * t + 1, end - 2 * t + 1, 1, 2 * t - 1, {}}; // later[j][0] is 0
        Fr constant = tape[2 * box] = state[j];
        for (int k = 0; k < step.count; k++) constant = constant - row[k] * tape[step.first + k * step.stride];
        step.constant = Arithmetic::constant(constant);
        tape[2 * box + 1] = state[j] = state[j].square().square() * state[j];
      }
      multiply(matrix, state);
    }
    boxes = box - 1;
  }

  int inputs() const { return t - 1; }

  Value hash(const Value *inputs) const {
    Value tape[2 * boxesMax];
    for (int box = 0;; box++) {
      const Step &step = steps[box];
      Value sum = {};
      if (box >= t) sum = Arithmetic::weightedSum(step.weights, tape + step.first, step.stride, step.count);
      else if (box > 0) sum = inputs[box - 1];
      const Value x = Arithmetic::plus(sum, step.constant);
      if (box == boxes) return x;
      const Value square = x * x;
      tape[2 * box] = x, tape[2 * box + 1] = square * square * x;
    }
  }
};

// Asks for the roots of `trees` trees with `leaves` leaves each. No number is in Montgomery form.
// A node has as many children as the hash has inputs. Each level is padded with zeros.
struct Trees {
  const Poseidon *poseidon;
  const Fr *in;
  Fr *out;
  int trees, leaves;
};

EXPORT(poseidonSize) u32 poseidonSize() { return sizeof(Poseidon); }
EXPORT(prepare) void prepare(void *memory, int inputs) { new (memory) Poseidon(inputs); }

// Each lane works on one tree.
EXPORT(work) void work(const Trees *job, u32) {
  const int arity = job->poseidon->inputs();
  Value nodes[leavesMax + widthMax];
  for (int tree = 0; tree < job->trees; tree += Arithmetic::lanes) {
    const int lanes = job->trees - tree < Arithmetic::lanes ? job->trees - tree : Arithmetic::lanes;
    int count = job->leaves;
    for (int i = 0; i < count; i++) nodes[i] = Arithmetic::read(job->in + tree * count + i, count, lanes);
    do {
      while (count % arity) nodes[count++] = {};
      count /= arity;
      // Evenly spaced times and constant readings give equal neighbours, which need only one hash.
      bool repeats = false;
      for (int i = 0; i < count; i++) {
        const Value *children = nodes + i * arity, parent = repeats ? nodes[i - 1] : job->poseidon->hash(children);
        repeats = i + 1 < count && !memcmp(children, children + arity, arity * sizeof(Value));
        nodes[i] = parent;
      }
    } while (count > 1);
    for (int lane = 0; lane < lanes; lane++) job->out[tree + lane] = Arithmetic::number(nodes[0], lane);
  }
}
