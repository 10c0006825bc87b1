// This circuit checks that a dataset meets a requirement. `datasetRoot` identifies the dataset, and `h` identifies the requirement.
pragma circom 2.1.6;
include "slot.circom";

template Requirement() {
    signal input R;
    signal input h;
    signal input datasetRoot;
    signal input datasetId;
    signal input binding;
    signal input answer;
    signal input summary[8];

    signal input kind[8];
    signal input quantity[8];
    signal input fact[8][8];
    signal input most[8][8];
    signal input bound[8][8];
    signal input position[8];
    signal input numerator[8];
    signal input denominator[8];
    signal input shift[8];
    signal input heading[8];
    signal input facts[8][16];
    signal input cells[8];
    signal input sum[8];
    signal input summarySalt[8];
    signal input content[8];
    signal input salt[8];
    signal input children[8][3][16];
    signal input columnsRoot;
    // The number of rows in the dataset. It is the same for each column.
    signal input rows;
    signal input original;

    R === 1;
    // `binding` ties the proof to one request or offer. Squaring it ensures that at least one constraint uses this signal.
    signal bound2 <== binding * binding;
    signal root <== Poseidon(4)([TAG_ROOT(), columnsRoot, original, datasetId]);
    root === datasetRoot;

    component slots[8];
    component asked = Poseidon(9);
    component answered = Poseidon(16);
    asked.inputs[0] <== TAG_ASKED();
    for (var s = 0; s < 8; s++) {
        slots[s] = Slot();
        slots[s].kind <== kind[s];
        slots[s].quantity <== quantity[s];
        slots[s].fact <== fact[s];
        slots[s].most <== most[s];
        slots[s].bound <== bound[s];
        slots[s].position <== position[s];
        slots[s].numerator <== numerator[s];
        slots[s].denominator <== denominator[s];
        slots[s].shift <== shift[s];
        slots[s].heading <== heading[s];
        slots[s].facts <== facts[s];
        slots[s].cells <== cells[s];
        slots[s].sum <== sum[s];
        slots[s].summarySalt <== summarySalt[s];
        slots[s].content <== content[s];
        slots[s].salt <== salt[s];
        slots[s].children <== children[s];
        slots[s].columnsRoot <== columnsRoot;
        slots[s].rows <== rows;
        slots[s].summary === summary[s];
        asked.inputs[1 + s] <== slots[s].asked;
        answered.inputs[2 * s] <== position[s];
        answered.inputs[2 * s + 1] <== slots[s].description;
    }
    asked.out === h;
    answered.out === answer;

    // No two slots may have the same column position (0 to 4095). Unused slots all have position 0, so for them use 4096 + s instead.
    signal inverse[28];
    for (var s = 0; s < 8; s++) {
        for (var t = 0; t < s; t++) {
            var apart = position[s] + slots[s].unused * (4096 + s) - position[t] - slots[t].unused * (4096 + t);
            var pair = s * (s - 1) \ 2 + t;
            inverse[pair] <-- apart == 0 ? 0 : 1 / apart;
            inverse[pair] * apart === 1;
        }
    }
}
