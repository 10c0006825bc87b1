import { spawn } from 'node:child_process';
import { expect, test, vi } from 'vitest';
import { NodeOperators } from '../../../../core/demo/node-operators.ts';

class FailingOperators extends NodeOperators {
  protected override spawn() {
    return spawn(process.execPath, ['-e', 'process.exit(7)']);
  }
}

class IdleOperators extends NodeOperators {
  protected override spawn() {
    return spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
  }
}

const listener = { stage: vi.fn(), done: vi.fn(), check: vi.fn(), progress: vi.fn() };

test('names the exit code of a failed command, and of a node that does not start', async () => {
  const operators = new FailingOperators('demo', '', listener, []);
  await expect(operators.run('Alder', ['node', 'status'])).rejects.toThrow('The command of Alder failed (exit code 7)');
  await expect(operators.up('Alder')).rejects.toThrow('did not start (exit code 7)');
});

test("switching a company off stops its node's process", async () => {
  const operators = new IdleOperators('demo', '', listener, []);
  await Promise.all([expect(operators.up('Alder')).rejects.toThrow('did not start'), operators.switchOff('Alder')]);
});
