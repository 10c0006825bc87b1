/** The jobs that run in the ceremony's child process. ceremony.ts describes them. Each job checks the files that it reads. */
import type { Hex } from '../../base/bytes.ts';
import type { Arithmetic } from './arithmetic.ts';
import { Constraints } from './constraints.ts';
import { computeFixedPart, costOfFirstKey, type FirstKey, requireFit, writeFirstKey } from './first-key.ts';
import { extendPowers, initialPowers, powersFactsOf, withBases, writePowers } from './phase-one.ts';
import { extendKey, type KeyPaths, keyFactsOf, readCheckedKey } from './phase-two.ts';
import { randomSecret } from './points.ts';
import { readCheckedPowers } from './powers-check.ts';
import { forEachSecret } from './powers-file.ts';
import { writeSections } from './section-file.ts';

export const jobs = {
  async beginPowers(arithmetic: Arithmetic, input: { constraints: readonly string[]; out: string }) {
    let power = 1;
    for (const path of input.constraints) power = Math.max(power, (await Constraints.read(path)).power);
    return writePowers(input.out, initialPowers(arithmetic.curve, power));
  },

  async contributeToPowers(arithmetic: Arithmetic, input: { latest: string; name: string; out: string }) {
    const latest = await readCheckedPowers(arithmetic, input.latest);
    const factors = forEachSecret(() => randomSecret(arithmetic.curve));
    return writePowers(input.out, await extendPowers(arithmetic, latest, input.name, factors));
  },

  async preparePowers(arithmetic: Arithmetic, input: { latest: string; out: string }) {
    return writePowers(input.out, await withBases(arithmetic, await readCheckedPowers(arithmetic, input.latest)));
  },

  async checkPowers(arithmetic: Arithmetic, input: { powers: string }) {
    return powersFactsOf(await readCheckedPowers(arithmetic, input.powers));
  },

  async computeFirstKeys(arithmetic: Arithmetic, input: { powers: string; circuits: readonly { constraints: string; out: string }[] }) {
    const powers = await readCheckedPowers(arithmetic, input.powers);
    const keys: FirstKey[] = [];
    for (const { constraints, out } of input.circuits) {
      const circuit = await Constraints.read(constraints);
      requireFit(powers, circuit);
      // Give each circuit an equal part of the total progress.
      arithmetic.expectCost(costOfFirstKey(circuit) * input.circuits.length);
      keys.push(await writeFirstKey(arithmetic, powers.sections, circuit, out));
    }
    return { powers: powersFactsOf(powers), keys };
  },

  async computeFixedParts(arithmetic: Arithmetic, input: { powers: string; constraints: readonly string[] }) {
    const powers = await readCheckedPowers(arithmetic, input.powers);
    const fixedParts: Hex[] = [];
    for (const path of input.constraints) {
      const circuit = await Constraints.read(path);
      requireFit(powers, circuit);
      fixedParts.push(await computeFixedPart(arithmetic, powers.sections, circuit));
    }
    return { powers: powersFactsOf(powers), fixedParts };
  },

  async checkKey(arithmetic: Arithmetic, input: KeyPaths) {
    return keyFactsOf(arithmetic.curve, await readCheckedKey(arithmetic, input));
  },

  async contribute(arithmetic: Arithmetic, input: KeyPaths & { name: string; out: string }) {
    const latest = await readCheckedKey(arithmetic, input);
    const key = await extendKey(arithmetic, latest, input.name, randomSecret(arithmetic.curve));
    await writeSections(input.out, 'zkey', key.sections);
    return keyFactsOf(arithmetic.curve, key);
  },
};

export type JobName = keyof typeof jobs;
export type JobInput<Name extends JobName> = Parameters<(typeof jobs)[Name]>[1];
export type JobResult<Name extends JobName> = Awaited<ReturnType<(typeof jobs)[Name]>>;
