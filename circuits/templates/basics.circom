// Templates that the circuits `requirement` and `readings` both use.
pragma circom 2.1.6;
include "circomlib/circuits/bitify.circom";
include "circomlib/circuits/poseidon.circom";
include "constants.circom";
include "one-hot.circom";

// Checks that 0 <= in < 2^BITS.
template Below(BITS) {
    signal input in;
    component bits = Num2Bits(BITS);
    bits.in <== in;
}

// Computes the root of a hash tree. Each parent is the hash of a group of 16 nodes. The last group of each level is padded with zeros.
template Tree(LEAVES) {
    signal input leaves[LEAVES];
    signal output root;
    if (LEAVES == 1) {
        root <== leaves[0];
    } else {
        var PARENTS = (LEAVES + 15) \ 16;
        component parents[PARENTS];
        component above = Tree(PARENTS);
        for (var p = 0; p < PARENTS; p++) {
            parents[p] = Poseidon(16);
            for (var c = 0; c < 16; c++) {
                if (16 * p + c < LEAVES) { parents[p].inputs[c] <== leaves[16 * p + c]; } else { parents[p].inputs[c] <== 0; }
            }
            above.leaves[p] <== parents[p].out;
        }
        root <== above.root;
    }
}

// Computes the root of a hash tree from one leaf and the leaf's position. The tree has LEVELS levels, and each parent has 16 children.
template Path(LEVELS) {
    signal input leaf;
    signal input position;
    signal input children[LEVELS][16]; // the 16 children of each parent on the path from the leaf up to the root
    signal output root;
    signal digits[LEVELS];
    signal hot[LEVELS][16];
    signal nodes[LEVELS + 1];
    signal exchanged[LEVELS][16];
    component parents[LEVELS];
    nodes[0] <== leaf;
    var place = 0;
    for (var level = 0; level < LEVELS; level++) {
        digits[level] <-- (position >> (4 * level)) & 15;
        hot[level] <== OneHot(16)(digits[level]);
        place += digits[level] * 16 ** level;
        parents[level] = Poseidon(16);
        for (var c = 0; c < 16; c++) {
            exchanged[level][c] <== hot[level][c] * (nodes[level] - children[level][c]);
            parents[level].inputs[c] <== children[level][c] + exchanged[level][c];
        }
        nodes[level + 1] <== parents[level].out;
    }
    place === position;
    root <== nodes[LEVELS];
}

template Summary() {
    signal input cells;
    signal input values;
    signal input empty;
    signal input least;
    signal input spread;
    signal input sum;
    signal input salt;
    signal output out;
    out <== Poseidon(8)([TAG_SUMMARY(), cells, values, empty, least, spread, sum, salt]);
}
