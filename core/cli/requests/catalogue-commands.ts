/** Defines `vouchsafe catalogue|terms ...`. */
import { Command, Option } from 'commander';
import { licenceNames } from '../../base/licences.ts';
import { homeCommand } from '../home-command.ts';

const actions = () => import('./catalogue-actions.ts');

export function catalogueCommands(): Command[] {
  const catalogue = new Command('catalogue').description('see which datasets owners have listed, and list your own');
  homeCommand(catalogue, 'list', 'show the datasets that owners have listed')
    .argument('[words...]', 'show only entries that contain all of these words')
    .action(async (words, options) => (await actions()).list(words, options));
  homeCommand(catalogue, 'add', 'list a recorded dataset; all members then see its title, columns, period, row count, keywords and terms')
    .argument('<dataset>', 'id of the dataset')
    .option('--title <title>', 'title of the entry (default: the name of the dataset)')
    .option('--keyword <words...>', 'keywords that help buyers find the dataset', [])
    .action(async (datasetId, options) => (await actions()).add(datasetId, options));
  homeCommand(catalogue, 'remove', 'remove your dataset from the catalogue')
    .argument('<dataset>', 'id of the dataset')
    .action(async (datasetId, options) => (await actions()).remove(datasetId, options));
  homeCommand(catalogue, 'show', 'show the entry of your dataset, or the entry that it would get')
    .argument('<dataset>', 'id of the dataset')
    .action(async (datasetId, options) => (await actions()).show(datasetId, options));
  homeCommand(catalogue, 'sales', 'show how the earlier sales of an owner ended')
    .argument('<owner>', 'address of the owner, from the catalogue or an offer')
    .action(async (owner, options) => (await actions()).sales(owner, options));

  const terms = new Command('terms').description("attach terms of use to a dataset, or read another owner's terms");
  homeCommand(terms, 'set', 'set the terms for later offers of a dataset')
    .argument('<dataset>', 'id of the dataset')
    .addOption(new Option('--licence <name>', 'a standard licence').choices(licenceNames).conflicts(['file', 'none']))
    .addOption(new Option('--file <file>', 'a text file with your own terms').conflicts('none'))
    .option('--none', 'remove the terms')
    .action(async (datasetId, options) => (await actions()).setTerms(datasetId, options));
  homeCommand(terms, 'show', 'print terms of use')
    .argument('<id>', 'the hash of the terms, from an offer or the catalogue, or the id of one of your datasets')
    .action(async (id, options) => (await actions()).showTerms(id, options));
  return [catalogue, terms];
}
