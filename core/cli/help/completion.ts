/**
 * `vouchsafe completion SHELL` prints a completion script.
 * The script lists all commands and options, so the shell does not have to start Vouchsafe when the user presses Tab.
 */
import { Argument, Command } from 'commander';
import { addResult, print } from '../output/output.ts';

/**
 * The completions for one command. `path` is the command's full name, such as "vouchsafe backup".
 * `words` lists the command's subcommands and the allowed values of its first argument. `words` and `options` are space-separated lists.
 */
interface Completions {
  readonly path: string;
  readonly words: string;
  readonly options: string;
}

const scripts = { bash, zsh, fish, powershell };

export function completionCommand(program: Command): Command {
  return new Command('completion')
    .description('print a shell completion script')
    .addArgument(new Argument('<shell>', 'your shell').choices(Object.keys(scripts)))
    .action((shell: keyof typeof scripts) => {
      const script = scripts[shell](completionsOf(program, program.name()));
      addResult('completion', { shell, script });
      print(...script.split('\n'));
    });
}

function completionsOf(command: Command, path: string): Completions[] {
  const help = command.createHelp();
  const visible = help.visibleCommands(command).filter((child) => command.commands.includes(child));
  const words = [...visible.map((child) => child.name()), ...(command.registeredArguments[0]?.argChoices ?? [])];
  const options = help.visibleOptions(command).flatMap(({ flags }) => flags.match(/--[\w-]+/g) ?? []);
  return [
    { path, words: words.join(' '), options: options.join(' ') },
    ...command.commands.flatMap((child) => completionsOf(child, `${path} ${child.name()}`)),
  ];
}

/**
 * Returns a script fragment for bash and zsh. `typed` is a shell expression for the arguments that the user has typed so far.
 * The fragment sets `names` to the words that may come next, and `flags` to the options that may come next.
 * Once the user has typed an option or a positional argument, the fragment suggests no subcommands.
 */
function lookUp(commands: readonly Completions[], typed: string): string {
  return `  local word place names flags
  for word in vouchsafe ${typed}; do
    [[ $word == --json ]] && continue
    place="\${place:+$place }$word"
    case $place in
${commands.map(({ path, words, options }) => `      '${path}') names='${words}' flags='${options}' ;;`).join('\n')}
      *) names= ;;
    esac
  done`;
}

function bash(commands: readonly Completions[]): string {
  return `_vouchsafe() {
${lookUp(commands, `"\${COMP_WORDS[@]:1:COMP_CWORD-1}"`)}
  word=\${COMP_WORDS[COMP_CWORD]}
  [[ $word == -* ]] && names=$flags
  COMPREPLY=($(compgen -W "$names" -- "$word"))
}
complete -o default -F _vouchsafe vouchsafe`;
}

function zsh(commands: readonly Completions[]): string {
  return `#compdef vouchsafe
_vouchsafe() {
${lookUp(commands, `\${words[2,CURRENT-1]}`)}
  [[ $PREFIX == -* ]] && names=$flags
  if [[ -n $names ]]; then compadd -- \${=names}; else _files; fi
}
if [[ $funcstack[1] == _vouchsafe ]]; then _vouchsafe; else compdef _vouchsafe vouchsafe; fi`;
}

function fish(commands: readonly Completions[]): string {
  return `function __vouchsafe_words
  set -l place; set -l names; set -l flags
  for word in vouchsafe (commandline -opc)[2..]
    test "$word" = --json; and continue
    set -a place $word
    switch "$place"
${commands.map(({ path, words, options }) => `      case '${path}'; set names ${words}; set flags ${options}`).join('\n')}
      case '*'; set names
    end
  end
  string match -q -- '-*' (commandline -ct); and set names $flags
  set -q names[1]; and printf '%s\\n' $names
end
complete -c vouchsafe -n '__vouchsafe_words >/dev/null' -f -a '(__vouchsafe_words)'`;
}

function powershell(commands: readonly Completions[]): string {
  return `Register-ArgumentCompleter -Native -CommandName vouchsafe -ScriptBlock {
  param($current, $line, $cursor)
  $place = ''
  $typed = @($line.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.EndOffset -lt $cursor })
  foreach ($word in @('vouchsafe') + $typed) {
    if ("$word" -eq '--json') { continue }
    $place = "$place $word".Trim()
    switch ($place) {
${commands.map(({ path, words, options }) => `      '${path}' { $names = '${words}'; $flags = '${options}' }`).join('\n')}
      default { $names = '' }
    }
  }
  if ($current.StartsWith('-')) { $names = $flags }
  $names.Split(' ') | Where-Object { $_ -and $_.StartsWith($current) }
}`;
}
