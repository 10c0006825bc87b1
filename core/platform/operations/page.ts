/** Paging, searching and sorting, which all list operations share. An operation filters and sorts first, and builds views only for the page. */

import { z } from 'zod';

/** The part of a list to return. A request without these fields gets the whole list. */
export const pageRequest = z.strictObject({ offset: z.int().min(0).optional(), limit: z.int().min(0).optional() });
export type PageRequest = z.infer<typeof pageRequest>;
/** The same, for a list that can be searched with {@link matches}. */
export const searchRequest = pageRequest.extend({ search: z.string().optional() });
export type SearchRequest = z.infer<typeof searchRequest>;

/** The schema of a page. `total` counts all entries that pass the filters, so a request with `limit: 0` is a count. */
export const pageView = <Item extends z.ZodType>(item: Item) => z.strictObject({ items: z.array(item), total: z.int() });
export interface Page<Item> {
  items: Item[];
  total: number;
}

export function pageOf<Item>(all: readonly Item[], { offset = 0, limit = all.length }: PageRequest): Page<Item> {
  return { items: all.slice(offset, offset + limit), total: all.length };
}

/** Letters that Unicode does not split into a plain letter and an accent. */
const plainLetters: Readonly<Record<string, string>> = { ß: 'ss', æ: 'ae', œ: 'oe', ø: 'o', đ: 'd', ł: 'l', ı: 'i', ς: 'σ' };

/** Returns a text as searches compare it: in lower case, and without accents. */
export function searchable(text: string): string {
  return text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\u0300-\u036f]/g, '')
    .replace(/[ßæœøđłıς]/g, (letter) => plainLetters[letter] ?? letter);
}

/** Returns whether every word of `search` occurs in one of the texts. Case and accents are ignored. */
export function matches(search: string | undefined, ...texts: readonly (string | null | undefined)[]): boolean {
  if (!search) return true;
  const all = searchable(texts.join('\n'));
  return searchable(search)
    .split(/\s+/)
    .every((word) => all.includes(word));
}

export interface SortOrder<Key extends string> {
  readonly by: Key;
  readonly descending: boolean;
}
export type SortValue = string | number | null;

/** Puts "Pump 2" before "Pump 10". It is created at its first use, because that would slow down the start of every command. */
let collator: Intl.Collator | undefined;

/** Sorts items by a value. Items without a value come last in both directions, and items with equal values keep their order. */
export function sortedBy<Item>(items: readonly Item[], readValue: (item: Item, index: number) => SortValue, descending: boolean): Item[] {
  collator ??= new Intl.Collator('en', { numeric: true });
  const { compare } = collator;
  const entries = items.map((item, index) => ({ item, value: readValue(item, index) }));
  entries.sort(({ value: left }, { value: right }) => {
    if (left === null || right === null) return Number(left === null) - Number(right === null);
    const order = typeof left === 'number' && typeof right === 'number' ? left - right : compare(String(left), String(right));
    return descending ? -order : order;
  });
  return entries.map(({ item }) => item);
}
