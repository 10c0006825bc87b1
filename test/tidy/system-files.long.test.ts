/** Checks systemd units, GitHub workflows and shell completions with the external tools that read them. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { vouchsafe } from '../kit/commands/command-line.ts';
import { projectRoot } from './project.ts';

const sources = {
  'systemd-analyze': 'apt-get install systemd',
  actionlint: 'micromamba create -p DIR -c conda-forge actionlint shellcheck, and put DIR/bin into PATH',
  fish: 'apt-get install fish',
  zsh: 'apt-get install zsh',
};

/** Runs a program, expects success and returns its output. */
function printedBy(program: keyof typeof sources, ...args: string[]): string {
  const { error, status, stdout, stderr } = spawnSync(program, args, { cwd: projectRoot, encoding: 'utf8' });
  if (error !== undefined) throw new Error(`This test needs ${program}: ${sources[program]}`, { cause: error });
  expect(status, stdout + stderr).toBe(0);
  return stdout + stderr;
}

test.each(['vouchsafe-node.target', 'vouchsafe-node-front.socket'])('%s has only settings that systemd knows', (name) => {
  expect(printedBy('systemd-analyze', 'verify', join(projectRoot, 'scripts/package/linux/systemd', name))).toBe('');
});

const nodeUnits = ['node', 'node-front', 'node-validators', 'node-authority', 'node-storage'];

describe.each(['validator@', 'pkg', 'proxy@', 'run@', ...nodeUnits])('the unit vouchsafe-%s', (name) => {
  const unit = join(projectRoot, 'scripts/package/linux/systemd', `vouchsafe-${name}.service`);

  test('has only settings that systemd knows', () => {
    // Check the output too, because systemd only warns about an unknown setting.
    expect(printedBy('systemd-analyze', 'verify', unit)).toBe('');
  });

  test('has a systemd exposure score of at most 2.0 out of 10', () => {
    expect(printedBy('systemd-analyze', 'security', '--offline=true', '--threshold=20', unit)).toContain('Overall exposure level');
  });
});

test('actionlint finds no problem in the workflows', () => {
  expect(printedBy('actionlint')).toBe('');
});

test('fish completes commands and options', async () => {
  const { output } = await vouchsafe(['completion', 'fish']);
  const asked = "complete -C 'vouchsafe network validators re'; complete -C 'vouchsafe member list --net'";
  expect(printedBy('fish', '--no-config', '-c', output + asked)).toBe('remove\nreplace\n--network-home\n');
});

test('zsh completes a command when the user presses Tab', async () => {
  const { output } = await vouchsafe(['completion', 'zsh']);
  const typing = `zmodload zsh/zpty; export SCRIPT=$1; zpty user zsh -f
    zpty -w user 'autoload compinit; compinit -D -u; eval $SCRIPT; vouchsafe() { echo "ran: $*." }'
    zpty -w user $'vouchsafe netw\\tval\\tli\\t--js\\t; exit'; zpty -r user; true`;
  expect(printedBy('zsh', '-f', '-c', typing, 'zsh', output)).toContain('ran: network validators list --json.');
});
