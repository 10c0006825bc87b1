// The circuit `quality` checks one quality test on a third of a segment of a column. See docs/spec/quality.md.
// The buyer's program computes `subject`, so the test's integers have the ranges of core/proofs/quality/encoding.ts.
pragma circom 2.1.6;
include "readings.circom";

function TAG_TEST() { return 21; }
function TAG_TEST_STATE() { return 22; }
// The hash of 16 packs that hold only padding.
function PADDING_NODE() { return 6961025786505490270790487869888725702980364259855350215456397845563605340881; }

// Checks that the window from `start` to (start + width) lies inside an interval.
template Inside() {
    signal input start;
    signal input width;
    signal input from;
    signal input to;
    Below(67)(start - from);
    Below(67)(to - start - width);
}

// Outputs 1 only for a value that lies in one of two windows. The prover may always output 0, but that never helps to pass a test.
template Flag() {
    signal input value; // 1 for a reading, and 0 for an empty cell or padding
    signal input tested;
    signal input starts[2];
    signal input steps[32]; // the steps of the windows' width
    signal input width;
    signal output good;
    signal second;
    signal parts[32];
    var inFirst = tested >= starts[0] && tested <= starts[0] + width;
    var inSecond = tested >= starts[1] && tested <= starts[1] + width;
    good <-- inFirst || inSecond ? value : 0;
    second <-- inFirst ? 0 : 1;
    good * (good - value) === 0;
    second * (second - 1) === 0;
    signal shift <== second * (starts[1] - starts[0]);
    var offset = tested - starts[0] - shift;
    var sum = 0;
    var rest = good * offset;
    for (var k = 0; k < 32; k++) {
        parts[k] <-- rest >= steps[k] ? steps[k] : 0;
        parts[k] * (parts[k] - steps[k]) === 0;
        sum += parts[k];
        rest -= parts[k];
    }
    good * offset === sum;
}

// Checks the cells of one proof, and the runs of bad readings in them. Outputs their totals.
template Scan(CELLS) {
    signal input u[CELLS];
    signal input least;
    signal input spread;
    signal input ofDifferences;
    signal input starts[2];
    signal input width;
    signal input badRunLimit;
    signal input previousBefore;
    signal input runBefore;
    signal output previousAfter;
    signal output runAfter;
    signal output totals[5]; // good readings, values, empty cells, the sum of (reading - least), and the sum of its squares

    signal cellSteps[32] <== Steps()(spread);
    signal windowSteps[32] <== Steps()(width);
    // A reading is u + (least - 2), and a difference is u - (the u of the previous reading).
    signal origin <== (1 - ofDifferences) * (least - 2);
    signal subtracted[CELLS];
    signal previous[CELLS + 1];
    signal run[CELLS + 1];
    signal runInverse[CELLS];
    signal square[CELLS];
    component each[CELLS];
    component flag[CELLS];
    previous[0] <== previousBefore;
    run[0] <== runBefore;
    var sums[5] = [0, 0, 0, 0, 0];
    for (var i = 0; i < CELLS; i++) {
        // `Cell` limits u to 32 bits. Without that limit, the same pack could be split into other cells.
        each[i] = Cell();
        each[i].u <== u[i];
        each[i].steps <== cellSteps;
        var value = each[i].value;
        subtracted[i] <== ofDifferences * previous[i];
        previous[i + 1] <== previous[i] + value * (u[i] - previous[i]);

        flag[i] = Flag();
        flag[i].value <== value;
        flag[i].tested <== u[i] + origin - subtracted[i];
        flag[i].starts <== starts;
        flag[i].steps <== windowSteps;
        flag[i].width <== width;

        // A run grows by at most 1, so it cannot pass the limit without being equal to it. Only 0 has no inverse.
        run[i + 1] <== (1 - flag[i].good) * (run[i] + value);
        runInverse[i] <-- run[i + 1] == badRunLimit ? 0 : 1 / (badRunLimit - run[i + 1]);
        runInverse[i] * (badRunLimit - run[i + 1]) === 1;

        var distance = u[i] - each[i].row - value;
        square[i] <== distance * distance;
        sums[0] += flag[i].good;
        sums[1] += value;
        sums[2] += each[i].row - value;
        sums[3] += distance;
        sums[4] += square[i];
    }
    previousAfter <== previous[CELLS];
    runAfter <== run[CELLS];
    totals <== sums;
}

// Computes the root of a segment, whose tree has three parts of NODES nodes. The nodes of the part in `hot` come from the cells.
template SegmentRoot(NODE_CELLS, NODES) {
    signal input u[NODES * NODE_CELLS];
    signal input nodes[3 * NODES];
    signal input hot[3];
    signal output root;
    signal exchanged[3 * NODES];
    component own[NODES];
    component tree = Tree(3 * NODES);
    for (var n = 0; n < NODES; n++) {
        own[n] = Tree((NODE_CELLS + 6) \ 7);
        for (var pack = 0; 7 * pack < NODE_CELLS; pack++) {
            var packed = 0;
            for (var i = 7 * pack; i < 7 * pack + 7 && i < NODE_CELLS; i++) {
                packed += u[n * NODE_CELLS + i] * (1 << (32 * (i - 7 * pack)));
            }
            own[n].leaves[pack] <== packed;
        }
    }
    for (var n = 0; n < 3 * NODES; n++) {
        exchanged[n] <== hot[n \ NODES] * (own[n % NODES].root - nodes[n]);
        tree.leaves[n] <== nodes[n] + exchanged[n];
    }
    root <== tree.root;
}

// If `last` is 1, checks the number of good readings and the variance. All products stay far below the field's order.
template Verdict() {
    signal input last;
    signal input good;
    signal input values;
    signal input sum;
    signal input squares;
    signal input goodPerMillion;
    signal input goodOffset;
    signal input varianceMin;
    signal input varianceMax;

    signal demanded <== values * goodPerMillion;
    signal surplus <== last * (1000000 * good - demanded - goodOffset);
    Below(64)(surplus);

    // The variance is (values * squares - sum^2) / values^2, and its bounds have 32 fractional bits.
    signal sumSquared <== sum * sum;
    signal scaled <== (values * squares - sumSquared) * (1 << 32);
    signal valuesSquared <== values * values;
    signal lowest <== varianceMin * valuesSquared;
    signal highest <== varianceMax * valuesSquared;
    signal aboveMin <== last * (scaled - lowest);
    signal belowMax <== last * (highest - scaled);
    Below(160)(aboveMin);
    Below(160)(belowMax);
}

template Quality(NODE_CELLS, NODES) {
    signal input subject;
    signal input before;
    signal input after;

    // The column's summary.
    signal input cells;
    signal input values;
    signal input empty;
    signal input least;
    signal input spread;
    signal input sum;
    signal input salt;
    // The test. `intervals` has both ends of two intervals, neither of which is empty.
    signal input ofDifferences;
    signal input intervals[4];
    signal input badRunLimit;
    signal input goodPerMillion;
    signal input goodOffset;
    signal input varianceMin;
    signal input varianceMax;
    // The prover's windows, one inside each interval.
    signal input starts[2];
    signal input width;
    // The chained hash of the segments before this one, and the third of this segment that the proof checks: 0, 1 or 2.
    signal input hashBefore;
    signal input part;
    // What the earlier proofs have found. See `Scan`.
    signal input previous;
    signal input run;
    signal input totalsBefore[5];
    signal input nodes[3 * NODES];
    signal input u[NODES * NODE_CELLS];

    signal summary <== Summary()(cells, values, empty, least, spread, sum, salt);
    signal opened <== Poseidon(12)([
        TAG_TEST(), summary, ofDifferences, intervals[0], intervals[1], intervals[2], intervals[3],
        badRunLimit, goodPerMillion, goodOffset, varianceMin, varianceMax
    ]);
    opened === subject;
    Below(64)(least + (1 << 63));
    Inside()(starts[0], width, intervals[0], intervals[1]);
    Inside()(starts[1], width, intervals[2], intervals[3]);

    signal previousAfter, runAfter, totals[5], totalsAfter[5];
    (previousAfter, runAfter, totals) <==
        Scan(NODES * NODE_CELLS)(u, least, spread, ofDifferences, starts, width, badRunLimit, previous, run);
    for (var t = 0; t < 5; t++) { totalsAfter[t] <== totalsBefore[t] + totals[t]; }
    signal hot[3] <== OneHot(3)(part);
    signal root <== SegmentRoot(NODE_CELLS, NODES)(u, nodes, hot);
    signal hashAfter <== Poseidon(2)([hashBefore, root]);

    // A state's hash covers every segment that has been begun, so the three proofs of a segment must use the same nodes.
    signal begun <== hashAfter + hot[0] * (hashBefore - hashAfter);
    signal from <== Poseidon(12)([
        TAG_TEST_STATE(), subject, salt, begun, part, previous, run,
        totalsBefore[0], totalsBefore[1], totalsBefore[2], totalsBefore[3], totalsBefore[4]
    ]);
    signal to <== Poseidon(12)([
        TAG_TEST_STATE(), subject, salt, hashAfter, hot[0] + 2 * hot[1], previousAfter, runAfter,
        totalsAfter[0], totalsAfter[1], totalsAfter[2], totalsAfter[3], totalsAfter[4]
    ]);

    // If `before` is 0, this is the first proof. The prover then chooses `previous`, which makes the first difference good.
    signal first <-- before == 0 ? 1 : 0;
    first * (first - 1) === 0;
    before === (1 - first) * from;
    first * hashBefore === 0;
    first * part === 0;
    first * run === 0;
    for (var t = 0; t < 5; t++) { first * totalsBefore[t] === 0; }

    // If `after` is 0, this is the last proof. The rest of the segment must be padding, and the totals must match the summary.
    signal last <-- after == 0 ? 1 : 0;
    last * (last - 1) === 0;
    after === (1 - last) * to;
    signal skipped[2] <== [last * hot[0], last * (hot[0] + hot[1])];
    for (var n = NODES; n < 3 * NODES; n++) { skipped[n \ NODES - 1] * (nodes[n] - PADDING_NODE()) === 0; }
    last * (cells - hashAfter) === 0;
    last * (values - totalsAfter[1]) === 0;
    last * (empty - totalsAfter[2]) === 0;
    last * (sum - totalsAfter[3]) === 0;
    Verdict()(last, totalsAfter[0], values, sum, totalsAfter[4], goodPerMillion, goodOffset, varianceMin, varianceMax);
}
