/** Finds the mutants of TypeScript files, and runs tests on them in a second vitest. Each run of a test file gets a new process. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseAst } from 'rolldown/parseAst';
import { createVitest, type TestModule, type Vitest } from 'vitest/node';
import { replacingModules } from '../../kit/runner/suites.ts';
import { insertMutants, type Mutant, Mutator, numberProbes, PROBE, type Runner, type Span, walk } from './mutant.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The sources with their mutants, by URL. */
    mutatedSources: Record<string, string>;
    activeProbe: number | null;
  }
  interface TaskMeta {
    probes?: number[];
  }
}

type Node = Span &
  (
    | { readonly type: 'IfStatement' | 'ConditionalExpression'; readonly test: Span }
    | { readonly type: 'BinaryExpression' | 'LogicalExpression'; readonly left: Span; readonly operator: string; readonly right: Span }
    | { readonly type: 'ExpressionStatement' }
    | { readonly type: 'Literal'; readonly value: unknown }
  );

/** The tests of one file that reach a probe, and how long they take. */
interface Selection {
  readonly file: string;
  readonly testIds: string[];
  readonly durationMs: number;
}

const projectRoot = path.resolve(import.meta.dirname, '../../..');
const readSource = (file: string) => readFileSync(path.join(projectRoot, file), 'utf8');

export function findTypeScriptMutants(files: readonly string[]): Mutant[] {
  return numberProbes(files.map(mutateFile));
}

function mutateFile(file: string): Mutator {
  const source = readSource(file);
  // An inactive mutant must keep the condition's value, because `&&` and `||` return their operands.
  const mutator = new Mutator(file, source, (value) => [`((value) => (!value === ${value} && ${PROBE} ? ${value} : value))((`, '))']);
  for (const node of walk<Node>(parseAst(source, { lang: 'ts' }), ['literal'])) {
    if (node.type === 'IfStatement' || node.type === 'ConditionalExpression') mutator.branch(node.test);
    if (node.type === 'BinaryExpression' || node.type === 'LogicalExpression') mutator.binary(node, node.left, node.operator, node.right);
    if (node.type === 'Literal' && typeof node.value === 'boolean') mutator.flip(node);
    if (node.type === 'ExpressionStatement') mutator.remove(node);
  }
  return mutator;
}

/** Runs the test files once without an active mutant. Throws if a test fails. */
export async function startVitest(mutants: readonly Mutant[], testFiles: string[]): Promise<Runner> {
  const vitest = await createVitest({
    config: false,
    root: projectRoot,
    watch: false,
    include: testFiles,
    // Node must load the sources itself, and cannot replace modules.
    exclude: replacingModules,
    setupFiles: ['test/assurance/mutants/probe.ts', 'test/kit/runner/fixed-seeds.ts', 'test/kit/runner/set-up.ts'],
    server: { deps: { external: [/(?<!\.test)\.ts$/] } },
    reporters: [{}],
    maxWorkers: 1,
    bail: 1,
    testTimeout: 300_000,
    hookTimeout: 300_000,
  });
  const files = [...new Set(mutants.map(({ file }) => file))];
  const sources = files.map((file) => [pathToFileURL(path.join(projectRoot, file)).href, insertMutants(file, readSource(file), mutants)]);
  vitest.provide('mutatedSources', Object.fromEntries(sources));
  vitest.provide('activeProbe', null);
  const { testModules } = await vitest.runTestSpecifications(await vitest.globTestSpecifications());
  const failure = testModules.map(describeFailure).find((description) => description !== undefined);
  if (failure !== undefined) {
    await vitest.close();
    throw new Error(`A test fails without a mutant: ${failure}`);
  }
  const selections = new Map(mutants.map(({ probe }) => [probe, selectTests(testModules, probe)]));
  return {
    reached: new Set(mutants.map(({ probe }) => probe).filter((probe) => selections.get(probe)?.length)),
    findFailure: ({ probe }) => runSelections(vitest, probe, selections.get(probe) ?? []),
    close: () => vitest.close(),
  };
}

/** Returns the tests that reach a probe, the cheapest file first. A probe that is reached outside a test selects the whole file. */
function selectTests(modules: readonly TestModule[], probe: number): Selection[] {
  const selections = modules.map((module) => {
    const isShared = module.meta().probes?.includes(probe);
    const tests = [...module.children.allTests()].filter((test) => isShared || test.meta().probes?.includes(probe));
    const durationMs = tests.reduce((sum, test) => sum + (test.diagnostic()?.duration ?? 0), module.diagnostic().collectDuration);
    return { file: module.moduleId, testIds: tests.map(({ id }) => id), durationMs };
  });
  return selections.filter(({ testIds }) => testIds.length > 0).sort((left, right) => left.durationMs - right.durationMs);
}

async function runSelections(vitest: Vitest, probe: number, selections: readonly Selection[]): Promise<string | undefined> {
  vitest.provide('activeProbe', probe);
  for (const { file, testIds } of selections) {
    const { testModules } = await vitest.runTestSpecifications([vitest.getRootProject().createSpecification(file, { testIds })]);
    const module = testModules.find(({ moduleId }) => moduleId === file);
    if (module === undefined) throw new Error(`vitest did not run ${file}`);
    const failure = describeFailure(module);
    if (failure !== undefined) return failure;
  }
  return undefined;
}

function describeFailure(module: TestModule): string | undefined {
  if (module.state() === 'passed') return undefined;
  const [test] = module.children.allTests('failed');
  const error = test?.result().errors?.[0] ?? module.errors()[0];
  return `${module.relativeModuleId} > ${test?.name ?? module.state()}: ${error?.message}`;
}
