/**
 * `vouchsafe/scheme`: the paper's algorithms, without a home and without a network. examples/scheme.ts shows a whole trade.
 * The npm package joins the declarations of the files below into one, so their exports must name no type of another file.
 */
export * from './encryption.ts';
export * from './proofs.ts';
