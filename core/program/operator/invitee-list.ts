/** Reads a list of companies to invite: a CSV file as a spreadsheet saves it, or a text with one name on each line. */
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { clipped } from '../../base/visible-text.ts';
import { RecordSplitter } from '../../dataset/import/formats/records.ts';
import { readCoins } from '../../dataset/typed/numbers.ts';
import { INVITEE_LENGTH_MAX, statedName } from '../../platform/rules/membership/admission.ts';
import { decodeText } from '../../platform/system/encoding.ts';
import { fileBytes } from '../../platform/system/text-file.ts';

export const INVITEES_MAX = 1000;
const nameTitle = /^(?:names?|compan(?:y|ies)|customers?|(?:company|customer) name|firm(?:a|en|enname)|kunden?|kundenname|unternehmen)$/i;
/** If the list also has a column for the company, a column "name" means a person. */
const personTitle = /^names?$/i;
const coinsTitle = /^(?:(?:starting )?coins|münzen|startguthaben)$/i;
/** A delimiter that never occurs in text. With it, each line is one name, even if it contains commas. */
const WHOLE_LINES = '\0';

export interface Invitee {
  readonly invitee: string;
  /** The company's starting balance in wei, the smallest unit of the network's coins. */
  readonly startingCoins?: string | undefined;
}

interface Row {
  readonly cells: readonly string[];
  readonly line: number;
}

function invalid(what: Sentence): AppError {
  return new AppError('ARGUMENT_INVALID', { what, consequence: 'Nothing was done.', remedy: 'Correct it and try again.' });
}

function tooMany(path: string): AppError {
  return invalid(say`The file ${path} names more than ${INVITEES_MAX} companies; split the list.`);
}

export async function readInvitees(path: string): Promise<Invitee[]> {
  const { rows, nameAt, coinsAt } = parseTable(await textIn(path), path);
  if (rows.length === 0) throw invalid(say`The file ${path} names no company.`);
  if (rows.length > INVITEES_MAX) throw tooMany(path);
  const lines = new Map<string, number>();
  return rows.map(({ cells, line }) => {
    const invitee = statedName.safeParse(cells[nameAt]).data;
    if (invitee === undefined)
      throw invalid(say`The name in line ${line} of ${path} must be one line of 1 to ${INVITEE_LENGTH_MAX} visible characters.`);
    const key = invitee.normalize('NFC').toLowerCase();
    const earlier = lines.get(key);
    if (earlier !== undefined) throw invalid(say`Lines ${earlier} and ${line} of ${path} both name "${invitee}".`);
    lines.set(key, line);
    // The ellipsis makes a longer text invalid, and keeps the error short.
    const coinsText = clipped(cells[coinsAt] ?? '');
    const coins = coinsText ? readCoins(coinsText) : undefined;
    if (coins?.ok === false)
      throw invalid(say`Line ${line} of ${path} needs an amount of coins, such as 5 or 0.25, and not "${coinsText}".`);
    return { invitee, startingCoins: coins && String(coins.value) };
  });
}

async function textIn(path: string): Promise<string> {
  const text = decodeText(await fileBytes(path, say`the list of companies`));
  if (text.includes('\0')) throw invalid(say`The file ${path} is not text; save the list as CSV.`);
  // Remove a first line such as `sep=;`, which only tells Excel the delimiter.
  return text.replace(/^"?sep=."?(?=[\r\n])/i, '');
}

function parseTable(text: string, path: string): { rows: Row[]; nameAt: number; coinsAt: number } {
  const firstLine = /^.*[^\s,;].*$/m.exec(text)?.[0] ?? '';
  const delimiter = ['\t', ';', ','].find((each) => firstLine.includes(each)) ?? WHOLE_LINES;
  const titles = firstLine.split(delimiter).map((title) => title.replaceAll('"', '').trim());
  const companyAt = titles.findIndex((title) => nameTitle.test(title) && !personTitle.test(title));
  const nameAt = companyAt >= 0 ? companyAt : titles.findIndex((title) => personTitle.test(title));
  if (nameAt < 0) return { rows: plainRows(text, path), nameAt: 0, coinsAt: -1 };
  const [header, ...rows] = rowsIn(text, delimiter, path);
  const columns = header?.cells ?? [];
  const overlongRow = rows.find(({ cells }) => cells.slice(columns.length).some((cell) => cell !== ''));
  if (overlongRow !== undefined)
    throw invalid(say`Line ${overlongRow.line} of ${path} has more cells than titles; put the company's name in double quotes.`);
  // A title in quotes may contain the delimiter, so the positions come from the parsed row.
  return { rows, nameAt: columns.indexOf(titles[nameAt] as string), coinsAt: columns.findIndex((title) => coinsTitle.test(title)) };
}

/** Reads a list without a header, with one name on each line. Refuses several columns, because we cannot know which one holds the names. */
function plainRows(text: string, path: string): Row[] {
  const rows = rowsIn(text, WHOLE_LINES, path);
  const split = rowsIn(text, ',', path);
  const hasColumns =
    rows.some(({ cells }) => /[\t;]/.test(cells.join())) || (rows.length > 0 && split.every(({ cells }) => cells.length > 1));
  if (hasColumns)
    throw invalid(say`The file ${path} needs a first line with titles. The column of company names must have the title "name".`);
  return rows;
}

/** Splits the text into rows of trimmed cells, without the empty rows. Throws at the first row that no list can have. */
function rowsIn(text: string, delimiter: string, path: string): Row[] {
  const rows: Row[] = [];
  const splitter = new RecordSplitter(delimiter, (untrimmed, line) => {
    const cells = untrimmed.map((cell) => cell.trim());
    if (cells.some((cell) => cell !== '')) rows.push({ cells, line });
    if (rows.length > 1 + INVITEES_MAX) throw tooMany(path);
  });
  splitter.push(text);
  splitter.end();
  return rows;
}
