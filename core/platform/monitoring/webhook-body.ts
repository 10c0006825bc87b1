/**
 * Builds the JSON body that posts health notifications to the user's webhook, in the format that the chat service behind the URL accepts.
 */
import { z } from 'zod';
import { visibleLine } from '../../base/visible-text.ts';

/** With {@link LINE_LENGTH_MAX}, a message stays below Discord's limit of 2,000 characters. */
export const CHANGES_PER_POST = 3;
const LINE_LENGTH_MAX = 600;
const SENDER_LENGTH_MAX = 150;

/** A change of health, in English like the logs. */
export const postedChange = z.object({
  time: z.string(),
  kind: z.string(),
  name: z.string().nullable(),
  state: z.string(),
  cause: z.string(),
  why: z.string(),
  remedy: z.string().nullable(),
  /** The alarms that a change of a fleet's machine stands for. */
  alarms: z.array(z.record(z.string(), z.union([z.string(), z.number(), z.null()]))).optional(),
});
export type PostedChange = z.infer<typeof postedChange>;

/** Removes the readings and limits from a change. Its text can name them too, so it is replaced. */
export function withoutValues(change: PostedChange): PostedChange {
  if (!change.alarms?.some((alarm) => 'value' in alarm)) return change;
  const alarms = change.alarms.map(({ value: _value, limit: _limit, unit: _unit, ...fields }) => fields);
  const subjects = alarms.map(({ displayName, column }) => (column ? `${displayName} ("${column}")` : displayName));
  return { ...change, why: `This concerns the alarms of ${[...new Set(subjects)].join(', ')}.`, alarms };
}

export function webhookBody(url: string, sender: string, changes: readonly PostedChange[]): object {
  const lines = [
    `Vouchsafe, ${sanitize(sender, SENDER_LENGTH_MAX)}`,
    ...changes.map((change) => sanitize(lineOf(change), LINE_LENGTH_MAX)),
  ];
  const text = lines.join('\n');
  const isAt = (...domains: string[]) => domains.some((domain) => `.${URL.parse(url)?.hostname}`.endsWith(`.${domain}`));
  if (isAt('discord.com', 'discordapp.com')) return { content: text };
  // Google Chat refuses fields that it does not know.
  if (isAt('chat.googleapis.com')) return { text };
  if (isAt('logic.azure.com', 'api.powerplatform.com')) return teamsCard(lines);
  return { text, sender, changes };
}

export function lineOf({ time, kind, name, state, why, remedy }: PostedChange): string {
  const subject = name === null ? '' : `, ${kind} "${name}"`;
  return `${time.slice(0, 16).replace('T', ' ')} UTC, ${state.toUpperCase()}${subject}: ${why} ${remedy ?? ''}`.trim();
}

/**
 * Sanitises and shortens a text for a chat.
 * The text can contain names that other members chose, which must not be able to mention people or disguise a link.
 */
function sanitize(text: string, lengthMax: number): string {
  const safe = visibleLine(text)
    .replaceAll('<', '‹')
    .replaceAll('>', '›')
    .replaceAll('@', '(at)')
    .replaceAll('](', '] (')
    // Mattermost decodes `&#64;` and `&commat;` before it looks for mentions.
    .replaceAll(/&(?=#|\w+;)/g, '& ');
  return safe.length > lengthMax ? `${safe.slice(0, lengthMax - 1).toWellFormed()}…` : safe;
}

function teamsCard(lines: readonly string[]): object {
  const content = { type: 'AdaptiveCard', version: '1.2', body: lines.map((text) => ({ type: 'TextBlock', text, wrap: true })) };
  return { type: 'message', attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }] };
}
