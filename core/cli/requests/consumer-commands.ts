/**
 * Defines `vouchsafe request ...`. A buyer (*consumer* in the code) publishes a request (*requirement*) with the conditions that data must
 * meet, and then buys one of the owners' offers. To resume an interrupted command, the user runs it again.
 */

import { Command } from 'commander';
import { requestDefaults } from '../../base/defaults.ts';
import { homeCommand } from '../homes/home-command.ts';
import { collect } from '../input/ignored-options.ts';
import { lazyActions } from '../lazy-actions.ts';

const own = lazyActions(() => import('./request-actions.ts'));
const open = lazyActions(() => import('./open-request-actions.ts'));

export function requirementCommand(): Command {
  const requirement = new Command('request').description('publish requests for data, and see their offers');
  withConditions(
    homeCommand(requirement, 'publish', 'publish a request that describes the data you need; no money is locked until you buy'),
  )
    .requiredOption('--price <coins>', 'the price that you pay for one offer')
    .option('--days <number>', 'days until the deadline', String(requestDefaults.days))
    .option('--exclusive-until <date>', 'require that the data is sold to no other buyer until the end of this date')
    .option(
      '--check-on-delivery',
      'for large datasets: owners need not prove every reading in advance; you get a refund if the delivered data differs from what the owner recorded',
    )
    .option('--named-owners', "buy only from owners with a confirmed name, which the network's operators have checked")
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) publishes the request, by number', '0')
    .action(own.publish);
  const onRequest = (name: string, description: string) =>
    homeCommand(requirement, name, description).argument('<request>', 'id of the request');
  onRequest('continue', 'resume publishing a request after an interruption').action(own.resume);
  homeCommand(requirement, 'list', 'list your requests').action(own.list);
  homeCommand(requirement, 'browse', 'list the open requests of all buyers')
    .option('--can-meet', 'list only the requests that one of your datasets meets, the best fit first')
    .action(open.listOpen);
  onRequest('offers', 'list the offers made for a request').action(async (id, options) =>
    (await import('./request-offers-action.ts')).listOffers(id, options),
  );
  onRequest(
    'export',
    "save all data bought for your request as one table (.csv, .xlsx or .parquet), with the request's column names and units",
  )
    .argument('<file>', 'the file to write')
    .option('--decimal-comma', 'CSV with a decimal comma and semicolons, for spreadsheets that expect them')
    .action(async (id, file, options) => (await import('../trades/received-actions.ts')).exportAll(id, file, options));
  onRequest('show', 'show one request of any buyer').action(open.show);
  onRequest('close', 'close your request before its deadline').action(own.close);
  onRequest('discard', 'delete a request that is not published yet').action(own.discard);
  withConditions(homeCommand(requirement, 'check', "check that a request's conditions do not contradict each other; nothing is published"))
    .option('--check-on-delivery', 'show how the conditions are checked if you publish with this option')
    .option('--sample <files...>', 'also check that each of these files meets the conditions')
    .action(own.check);
  withConditions(homeCommand(requirement, 'prices', 'show what buyers paid lately for similar requests')).action(open.prices);
  homeCommand(requirement, 'past', 'list the latest requests of all buyers, also ended ones, with their paid sales')
    .argument('[words...]', 'show only requests that contain all of these words')
    .option('--limit <number>', 'list at most this many requests', '50')
    .action(open.past);
  onRequest('matches', 'show how well each of your datasets fits a request').action(open.matches);
  homeCommand(requirement, 'wanted', 'count the open requests that your datasets meet')
    .argument('<datasets...>', 'ids of the datasets')
    .action(open.wanted);
  return requirement;
}

function withConditions(command: Command): Command {
  command
    .option('--file <file>', 'the conditions as JSON, for up to 32 columns (docs/spec/proofs.md, section 7)')
    .option('--example <file>', 'a table like the one you need; it gives the columns, their units, and the limits of --healthy')
    .option('--proving-minutes <number>', "the owner's time for proofs; what does not fit is checked on delivery")
    .option('--title <title>', 'title of the request')
    .option('--keyword <words...>', 'keywords that describe the request; they are not checked', [])
    .optionsGroup('Conditions on the values:')
    .option('--column <name>', 'name of the column; repeat it for several columns with the same conditions', collect)
    .option('--unit <unit>', 'unit of the bounds, such as bar, kWh or °C', '')
    .option('--between <bounds...>', 'lower and upper bound for every value, such as -1 3.5')
    .option('--mean <bounds...>', 'lower and upper bound for the mean; write "any" for no bound')
    .option('--median <bounds...>', 'lower and upper bound for the median, such as 60 80, or 60 any')
    .option('--percentile <values...>', 'a percentile with its lower and upper bound, such as 95 any 100')
    .option('--max-empty <percent>', 'largest allowed share of empty cells; by default none, unless you give --healthy or --max-hole')
    .optionsGroup('Quality tests:')
    .option('--healthy', 'a healthy sensor: not dead, frozen, stuck, interpolated or full of spikes; only for measurements');
  return withTestOptions(command)
    .option('--while-above <values...>', 'a column and a value: "speed [rpm]" 0 applies all tests only while the speed is above 0')
    .optionsGroup('Conditions on rows and times:')
    .option('--max-gap <duration>', 'longest allowed time without a row, such as 10min')
    .option('--min-rows <number>', 'minimum number of rows', '1')
    .option('--time-from <time>', 'earliest allowed date or time of a row, by default in UTC')
    .option('--time-to <time>', 'latest allowed date or time of a row; a date includes that day')
    .option('--min-days <number>', 'minimum number of days from the first row to the last', '0')
    .optionsGroup('');
}

/** Adds the options for quality tests, which feeds have too. condition-options.ts parses them. */
export function withTestOptions(command: Command): Command {
  return command
    .option('--max-flat <readings>', 'never flat for more than this many readings')
    .option('--flat-tolerance <step>', 'with --max-flat: steps up to this size count as flat')
    .option('--max-stuck <readings>', 'never stuck for more than this many readings')
    .option('--stuck-band <width>', 'with --max-stuck: readings within a band of this width count as stuck')
    .option('--stuck-for <duration>', 'with --max-stuck: only stretches longer than this count, such as 4h')
    .option('--max-straight <readings>', 'never on a straight line, as interpolation leaves it, for more than this many readings')
    .option('--max-hole <duration>', 'longest allowed time without a reading in the column, such as 10min')
    .option('--min-deviation <number>', 'smallest allowed standard deviation')
    .option('--max-deviation <number>', 'largest allowed standard deviation')
    .option('--max-jumps <values...>', 'a count and a step: 3 20 allows at most 3 jumps of more than 20')
    .option('--max-spikes <values...>', 'a count and a size: 3 20 allows at most 3 readings that lie more than 20 beyond both neighbours')
    .option('--never-falls', 'for a counter: no reading is below the one before it')
    .option('--min-in-range <values...>', 'a percentage and two bounds: 99 0 110 asks for at least 99% of the readings from 0 to 110')
    .option('--min-above <values...>', 'a count and a value: 50 90 asks for at least 50 readings above 90')
    .option('--min-below <values...>', 'a count and a value: 50 10 asks for at least 50 readings below 10')
    .option('--min-episodes <values...>', 'a count and two bounds: 5 90 any asks for at least 5 separate episodes at or above 90')
    .option('--episode-length <duration>', 'with --min-episodes: only episodes of at least this length count')
    .option('--episodes-apart <duration>', 'with --min-episodes: the least time between two episodes');
}
