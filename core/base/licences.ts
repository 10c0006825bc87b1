/**
 * The standard licences that an owner can choose as terms of use.
 * The program recognizes a licence by the hash of its text, so these texts must never change.
 */

/**
 * The maximum length of a text with terms of use, in characters.
 * Even if each character takes three bytes in JSON, the text stays within the size limit of one HTTP request to a proxy.
 */
export const TERMS_LENGTH_MAX = 20_000;

/** The licence texts, keyed by SPDX identifier. */
export const licences = {
  'CC-BY-4.0': 'Creative Commons Attribution 4.0 International\nhttps://creativecommons.org/licenses/by/4.0/legalcode',
  'CC-BY-NC-4.0': 'Creative Commons Attribution-NonCommercial 4.0 International\nhttps://creativecommons.org/licenses/by-nc/4.0/legalcode',
  'CC0-1.0': 'Creative Commons CC0 1.0 Universal\nhttps://creativecommons.org/publicdomain/zero/1.0/legalcode',
  'CDLA-Permissive-2.0': 'Community Data License Agreement - Permissive 2.0\nhttps://cdla.dev/permissive-2-0/',
  'ODbL-1.0': 'Open Data Commons Open Database License 1.0\nhttps://opendatacommons.org/licenses/odbl/1-0/',
} as const;
export type Licence = keyof typeof licences;
export const licenceNames = Object.keys(licences) as Licence[];
