/**
 * Quotes a text that a member wrote, and escapes the characters that could break the line or reverse the writing direction.
 * The ranges are spelled out because Unicode's character classes grow with each version, and the report must never change.
 */
export function quoted(text: string): string {
  const invisible = /[\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/g;
  return JSON.stringify(text).replace(invisible, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
