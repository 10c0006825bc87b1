/**
 * Defines `vouchsafe source ...`. A *source* collects readings from an OPC UA server, an MQTT broker, a folder, or a *listener* that
 * accepts InfluxDB writes. It stores them in the home, with one *series* per sensor. A *feed* can then sell these series.
 */

import { Argument, Command, Option } from 'commander';
import { sourceDefaults } from '../../base/defaults.ts';
import { listChoices } from '../../base/list-choices.ts';
import { addSourceImportCommand } from '../feeds/feed-commands.ts';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./source-actions.ts'));
const machineActions = lazyActions(() => import('./machine-actions.ts'));
const repairActions = lazyActions(() => import('./repair-actions.ts'));
const ruleActions = lazyActions(() => import('./rule-actions.ts'));

const machineUrls = 'opc.tcp://HOST:PORT for an OPC UA server, or mqtts://HOST/TOPIC for a broker (also mqtt://, wss:// or ws://)';

const onSource = (parent: Command, name: string, description: string) =>
  homeCommand(parent, name, description).argument('<name>', 'name of the source');

function withAccess(command: Command, certificate = 'the user certificate for logging in at the machine (PEM or DER)'): Command {
  return command
    .optionsGroup('Logging in:')
    .option('--user <name>', 'log in at the machine with this name; the command asks for the password')
    .option('--password-fd <number>', "read the machine's password from this file descriptor, after the passphrase")
    .option('--certificate <file>', certificate)
    .option('--private-key <file>', 'private key of the certificate (PEM)')
    .option('--client-id <id>', "the client id, if the broker requires a certain one; '' removes it")
    .option('--alpn <protocol>', "the protocol to name in a broker's TLS handshake, such as x-amzn-mqtt-ca; '' removes it")
    .optionsGroup('Trusting the server:')
    .option(
      '--authority <file>',
      "the certificate of a certificate authority (CA); a server is trusted if this CA has issued the server's certificate",
    )
    .option('--fingerprint <sha256>', "trust the server's certificate with this fingerprint (default: ask at the terminal)")
    .option('--unencrypted', 'allow an unencrypted OPC UA connection, or allow sending the password to an MQTT broker unencrypted')
    .optionsGroup('')
    .option(
      '--time-field <name>',
      "where each reading's time comes from: the name of a field in a broker's JSON messages, `arrival` (when it is received) or `auto`; for OPC UA also the `source` or `server` timestamp",
    );
}

/** Adds the options for what a source takes from a machine. */
function withChoice(command: Command): Command {
  return command
    .option('--pick <ids...>', 'take only these values, with ids from `source browse`; an OPC UA server needs at least one')
    .option('--history-from <time>', "also read an OPC UA server's history from this time on")
    .option(
      '--rebirth',
      'let the source ask Sparkplug nodes to describe their values again (a "rebirth"); the source publishes nothing else',
    )
    .option('--no-test', 'store the settings without connecting to the machine first');
}

function withLimits(command: Command): Command {
  return command
    .option('--keep-days <days>', 'delete readings this many days after their arrival (initially no age limit)')
    .option('--keep-mb <megabytes>', `delete the oldest readings beyond this many megabytes (initially ${sourceDefaults.keepBytes / 1e6})`);
}

export function sourceCommand(): Command {
  const source = new Command('source').description("bring a machine's readings into this home");
  const add = homeCommand(
    source,
    'add',
    'add a source: a connection to a machine or folder, which collects readings while `vouchsafe run` is running',
  )
    .argument('<name>', 'a name of your choice')
    .argument('<url>', `${machineUrls}; influx://127.0.0.1:8086 to listen for writes to InfluxDB; or a folder whose files appear or grow`)
    .option(
      '--preset <name>',
      "read all files in the folder with these saved import settings (default: the saved settings that match each file's columns)",
    );
  withAccess(
    withLimits(add),
    'the user certificate for logging in at a machine; for an influx:// source, its TLS certificate chain (PEM), needed if other computers can reach it',
  );
  withChoice(add).action(actions.add);
  addMachineCommands(source);
  homeCommand(source, 'list', 'show your sources').action(actions.list);
  onSource(source, 'show', 'show a source with its latest values, gaps and problems')
    .argument('[words...]', 'show only series that contain all of these words')
    .action(actions.show);
  addRuleCommand(source);
  addRepairCommands(source);
  onSource(
    source,
    'token',
    'replace the access token with which programs write to an influx:// source; the old token stops working at once',
  ).action(actions.token);
  onSource(source, 'remove', 'remove a source and delete its readings; datasets that were made from them stay').action(actions.remove);
  addSourceImportCommand(source);
  return source;
}

function addRuleCommand(source: Command): void {
  const lists =
    "how to read long lists in a message: as samples that begin or end at the message's time, as one series for each position, or not at all";
  onSource(
    source,
    'rule',
    'choose which fields of a message hold the time, the sensor and the quality, and try the choice on live messages',
  )
    .requiredOption(
      '--for <topic>',
      'what the rule applies to: an MQTT topic, a topic filter with + or #, a series, an OPC UA variable, or an InfluxDB measurement',
    )
    .option(
      '--time-field <name>',
      "where each reading's time comes from: the name of a field, `arrival` (when it is received) or `auto`; for OPC UA also the `source` or `server` timestamp",
    )
    .option('--sensor-field <names...>', 'the fields that tell sensors apart, or `none` or `auto`')
    .option('--quality-field <name>', 'the field with the quality, or `none` or `auto`')
    .option(
      '--good <codes...>',
      'the values of the quality field that mark a reading as good, or `auto`; a reading with any other value counts as missing',
    )
    .addOption(new Option('--lists <how>', lists).choices([...listChoices, 'auto']))
    .option('--sample-rate <hz>', 'the sample rate in Hz: a number, the name of a field, or `auto`')
    .option('--dry-run', 'show the result, and save nothing')
    .option('--wait <seconds>', 'wait at most this long for a message', '60')
    .option('--no-test', 'save the rule without waiting for a message; at a broker, --for must be a topic or filter')
    .option('--remove', 'remove the rule')
    .action(ruleActions.rule);
}

function addRepairCommands(source: Command): void {
  const answers =
    'keep: change nothing, and dismiss the warning; split: give each sensor or file its own series; replace: the file is a correction';
  onSource(source, 'answer', 'answer the questions that `source show` lists')
    .addArgument(new Argument('<answer>', answers).choices(['keep', 'split', 'replace']))
    .option('--series <name>', 'answer only for this series or file (default: all)')
    .option('--problem <code>', 'answer only this kind of question (default: all)')
    .action(repairActions.answer);
  onSource(source, 'reset', 'discard the readings of a series, and restart it with the type and unit of its next reading')
    .requiredOption('--series <name>', 'the series; it must not be part of a feed')
    .requiredOption(
      '--discard-readings',
      'confirm that the stored readings of the series will be deleted; to keep them, first save them as a dataset with `source import`',
    )
    .action(repairActions.reset);
  onSource(
    source,
    'continue',
    'take the readings of a series from another topic or variable, because its sensor has moved; its feeds keep running',
  )
    .requiredOption('--series <name>', 'the existing series to continue; it keeps its name')
    .option(
      '--from <series>',
      "the series in which the sensor's readings now arrive; if it is a new OPC UA variable, first pick it with `source change`",
    )
    .option('--undo', 'undo this, and read the series from its original topic or variable again')
    .action(repairActions.continueSeries);
}

function addMachineCommands(source: Command): void {
  const where = `${machineUrls}; or the name of a source`;
  withAccess(homeCommand(source, 'browse', 'show the values that a machine has; nothing is stored'))
    .argument('<where>', where)
    .argument('[words...]', 'search for values that contain all of these words')
    .option('--under <id>', 'show only what lies below this item')
    .option('--limit <count>', 'show at most this many items (default: 200)')
    .option('--wait <seconds>', "listen for a broker's messages for this long (default: 5)")
    .action(machineActions.browse);
  withAccess(homeCommand(source, 'watch', "show a machine's live values; nothing is stored"))
    .argument('<where>', where)
    .argument('[ids...]', "ids from `source browse` (default: the source's values, or the first 200)")
    .option('--seconds <count>', 'stop after this time (default: at Ctrl-C)')
    .action(machineActions.watch);
  const change = homeCommand(source, 'change', "change a source's address, login, certificate, values or limits; its feeds stay");
  withChoice(
    withAccess(
      withLimits(change),
      'the user certificate for logging in at a machine; for an influx:// source, its TLS certificate chain (PEM)',
    ),
  )
    .argument('<name>', 'name of the source')
    .option(
      '--address <url>',
      "the source's new address, of the same kind as the old one; if it is a different server, you must enter the password again",
    )
    .option('--no-keep-days', 'remove the age limit of the readings')
    .option('--no-rebirth', 'stop asking Sparkplug nodes to describe their values again (a "rebirth")')
    .option('--no-unencrypted', 'require encryption again')
    .option('--all', "take all values under a broker's topic again")
    .action(actions.change);
  homeCommand(source, 'certificate', "show this home's certificate, which an OPC UA server's administrator must trust")
    .option('--out <file>', 'save it to this file, in DER unless the name ends in .pem')
    .action(machineActions.certificate);
}
