// The circuit `readings` checks one segment of a column's cells against the column's summary. See docs/spec/proofs.md, section 9.
pragma circom 2.1.6;
include "basics.circom";

// Computes 32 numbers called steps. An integer is the sum of a subset of the steps if and only if it is in the range 0 to `distance`.
// Step k is floor((distance + 2^k) / 2^(k+1)). The method is from Lipmaa, Asokan and Niemi 2002, section 4.
template Steps() {
    signal input distance;
    signal output steps[32];
    // Each step is a sum of bits. Multiplying it by the signal `unit` stops the compiler from copying that sum into every cell.
    signal unit; // always 1; its two constraints are quadratic, so the compiler cannot replace `unit` by a constant
    signal inverse;
    unit <-- 1;
    inverse <-- 1;
    unit * inverse === 1;
    unit * (unit - 1) === 0;
    signal bits[32] <== Num2Bits(32)(distance);
    Below(32)(distance + 2); // a cell's code u (see `Cell` below) can be as large as distance + 2, and must fit in 32 bits
    for (var k = 0; k < 32; k++) {
        var half = bits[k];
        for (var bit = k + 1; bit < 32; bit++) { half += bits[bit] * (1 << (bit - k - 1)); }
        steps[k] <== unit * half;
    }
}

// Checks a cell's code u. The code is 0 for padding and 1 for an empty cell. Any other code must be 2 + (the sum of a subset of the steps).
template Cell() {
    signal input u;
    signal input steps[32];
    signal output row;
    signal output value;
    signal parts[32];
    row <-- u == 0 ? 0 : 1;
    value <-- u == 0 || u == 1 ? 0 : 1;
    row * (row - 1) === 0;
    value * (value - row) === 0;
    var sum = 0;
    var rest = value * (u - 2);
    for (var k = 0; k < 32; k++) {
        parts[k] <-- rest >= steps[k] ? steps[k] : 0;
        parts[k] * (parts[k] - steps[k]) === 0;
        sum += parts[k];
        rest -= parts[k];
    }
    u - row === value * (1 + sum);
}

template Readings(CELLS) {
    signal input summary;
    signal input before;
    signal input after;

    signal input cells;
    signal input values;
    signal input empty;
    signal input least;
    signal input spread;
    signal input sum;
    signal input salt;
    // The totals of the segments before this one.
    signal input hashBefore;
    signal input valuesBefore;
    signal input emptyBefore;
    signal input sumBefore;
    signal input u[CELLS];

    signal opened <== Summary()(cells, values, empty, least, spread, sum, salt);
    opened === summary;

    signal steps[32] <== Steps()(spread);
    component each[CELLS];
    component tree = Tree((CELLS + 6) \ 7);
    var rowCount = 0;
    var valueCount = 0;
    var total = 0;
    for (var pack = 0; 7 * pack < CELLS; pack++) {
        var packed = 0;
        for (var i = 7 * pack; i < 7 * pack + 7 && i < CELLS; i++) {
            each[i] = Cell();
            each[i].u <== u[i];
            each[i].steps <== steps;
            rowCount += each[i].row;
            valueCount += each[i].value;
            total += u[i];
            packed += u[i] * (1 << (32 * (i - 7 * pack)));
        }
        tree.leaves[pack] <== packed;
    }
    signal hashAfter <== Poseidon(2)([hashBefore, tree.root]);
    signal valuesAfter <== valuesBefore + valueCount;
    signal emptyAfter <== emptyBefore + rowCount - valueCount;
    signal sumAfter <== sumBefore + total - rowCount - valueCount;

    // In the first segment, `before` is 0 and the totals start at 0. In later segments, `before` is a hash of the totals and is never 0.
    signal first <-- before == 0 ? 1 : 0;
    first * (first - 1) === 0;
    signal from <== Poseidon(7)([TAG_STATE(), summary, salt, hashBefore, valuesBefore, emptyBefore, sumBefore]);
    before === (1 - first) * from;
    first * hashBefore === 0;
    first * valuesBefore === 0;
    first * emptyBefore === 0;
    first * sumBefore === 0;

    // If the signal `after` is 0, this is the last segment. The totals, and the hash of all cells, must then match the summary.
    signal last <-- after == 0 ? 1 : 0;
    last * (last - 1) === 0;
    signal to <== Poseidon(7)([TAG_STATE(), summary, salt, hashAfter, valuesAfter, emptyAfter, sumAfter]);
    after === (1 - last) * to;
    last * (cells - hashAfter) === 0;
    last * (values - valuesAfter) === 0;
    last * (empty - emptyAfter) === 0;
    last * (sum - sumAfter) === 0;
}
