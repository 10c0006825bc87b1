/**
 * Words the letter that a machine maker sends with an invitation: where to get the program, the steps, and the facts for an IT department.
 * Invariant: the letter never contains the maker's code. It travels with the invitation, so anybody who forges one could forge both.
 */
import { DAY_MS } from '../../../base/durations.ts';
import { hostsAndPorts } from '../../../base/hosts.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { HEARTBEAT_MS } from '../../alarms/rules/status-rules.ts';
import type { Template } from '../../feeds/rules/template.ts';
import { statusBytes } from './status.ts';

export interface CoverLetter {
  readonly customer: string;
  readonly from: string | undefined;
  readonly fleet: string;
  readonly invitationFile: string;
  readonly downloadUrl: string;
  /** The URLs of the network's services. The letter names only their hosts and ports, because a path can contain a key. */
  readonly serviceUrls: readonly string[];
  /** How many companies run a node. The customer's program stays in contact with each. */
  readonly companies: number;
  readonly template: Pick<Template, 'columns' | 'cadence'>;
  readonly recordsPeriods: boolean;
  readonly machinesMax: number;
}

/** IP bytes, rounded up from the benchmarks `traffic` and `channels` in docs/benchmarks.md. `statusBytes` is added to the base. */
const traffic = { once: 20e6, dailyBase: 5.3e6, delivery: 20e3, sale: 180e3, value: 4, dailyBlocksIfRecorded: 32e6 };

const gatewayCommands = ['fleet supply FILE', 'source add hall ADDRESS', 'service install', 'fleet supply FILE --source hall'];

/** Returns the letter as plain text. Paragraphs are not wrapped, so that they can be pasted into an e-mail. */
export function coverLetterText(letter: CoverLetter, translate: (sentence: Sentence) => string): string {
  const { customer, from, fleet, invitationFile, downloadUrl } = letter;
  const steps = [
    say`Call us at a number that you already know. Ask for our code, and have us confirm the address in step 2. Never take the code from a letter or an e-mail.`,
    say`Install Vouchsafe on a computer that stays on and can reach your machines. You get it here: ${downloadUrl}`,
    say`Start Vouchsafe, choose "I got an invitation", and open the file "${invitationFile}". Type the code, and join the network.`,
    say`Choose "Add a source", and connect your machines.`,
    say`Choose "Go to the fleet", and then "Add a machine". Read what will be sent, and choose "Agree and send".`,
  ];
  const paragraphs = [
    translate(say`Invitation for ${customer}`),
    translate(
      say`We invite you to send your machines' readings to our fleet "${fleet}" with the program Vouchsafe. You choose what is sent, and only you and we can read it. The invitation works only once, so keep its file within your company.`,
    ),
    steps.map((step, index) => `${index + 1}. ${translate(step)}`).join('\n'),
    translate(
      say`On a computer where nobody logs in, use these commands instead of steps 3 to 5. FILE is the invitation, and ADDRESS says where the readings come from, such as ${'opc.tcp://press1:4840'}. The third command stores your passphrase on the computer.`,
    ),
    gatewayCommands.map((command) => `    vouchsafe ${command} --home vouchsafe-data`).join('\n'),
    translate(
      say`On Linux and macOS, do not run these commands as root. On Windows, open the terminal as administrator. On Windows and macOS, install Node 26 or newer first, and then the .tgz file from step 2 with: ${'npm install --global ./vouchsafe-VERSION.tgz'}`,
    ),
    translate(say`For your IT department:`),
    factsForIt(letter)
      .map((fact) => `- ${translate(fact)}`)
      .join('\n'),
  ];
  if (from !== undefined) paragraphs.push(from);
  return `${paragraphs.join('\n\n')}\n`;
}

/** Estimates a month's traffic, rounded up to 10 MB. Raw readings count as one row a minute. */
function monthlyMegabytes({ companies, template: { columns, cadence }, recordsPeriods }: CoverLetter, machines: number): number {
  const deliveries = (DAY_MS / (1000 * cadence.periodSeconds)) * (recordsPeriods ? traffic.sale : traffic.delivery);
  const values = (DAY_MS / (cadence.every?.ms ?? 60_000)) * columns.length * traffic.value;
  const statuses = (DAY_MS / HEARTBEAT_MS) * statusBytes(machines, columns.length);
  const blocks = recordsPeriods ? traffic.dailyBlocksIfRecorded : 0;
  return 10 * Math.ceil((30 * (companies * (traffic.dailyBase + statuses) + machines * (deliveries + values) + blocks)) / 10e6);
}

function factsForIt(letter: CoverLetter): Sentence[] {
  const { serviceUrls, template, recordsPeriods, machinesMax } = letter;
  const withAll = monthlyMegabytes(letter, machinesMax);
  return [
    say`Please allow outgoing TCP connections to ${hostsAndPorts(serviceUrls).join(', ')}. No connection comes in from the internet.`,
    say`A web proxy must allow CONNECT for these connections, without a login by NTLM or Kerberos. If TLS inspection blocks them, please exempt them.`,
    say`Expect a download of about ${traffic.once / 1e6} MB at the start. After that, one machine causes about ${monthlyMegabytes(letter, 1)} MB of traffic a month.`,
    ...(machinesMax > 1 ? [say`With the ${machinesMax} machines that your invitation allows, expect about ${withAll} MB a month.`] : []),
    ...(template.cadence.every ? [] : [say`That holds for one reading a minute from each sensor. Faster sensors cause more traffic.`]),
    ...(recordsPeriods ? [say`That holds for a fleet of 200 machines with hourly deliveries. A larger fleet causes more traffic.`] : []),
    say`The computer's clock must be right to within five minutes.`,
  ];
}
