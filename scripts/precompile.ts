/** `npm run precompile` compiles the contracts and circuits, and packs them for other checkouts (docs/releasing.md#precompiled-code). */
import { compileCircuit, precompiledCircuits } from '../circuits/build.ts';
import { releasedCircuits } from '../circuits/catalogue.ts';
import { compileContracts, precompiledContracts } from '../contracts/build.ts';

console.log('compiling and packing the contracts');
precompiledContracts.pack([await compileContracts()]);
console.log('compiling and packing the circuits');
precompiledCircuits.pack(await Promise.all(releasedCircuits.map(compileCircuit)));
