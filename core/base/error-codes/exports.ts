/** Error codes and their meanings: tables, exports and evidence. */
export const exportCodes = {
  DESTINATION_INVALID: 'The folder or bucket that you chose for the table cannot be used as you entered it.',
  EVIDENCE_FALSE: 'The evidence fails one of its checks.',
  EVIDENCE_NEWER_VERSION: 'The evidence was saved by a newer version of Vouchsafe.',
  EVIDENCE_NOT_AVAILABLE: 'Vouchsafe cannot save the requested evidence for this trade.',
  EVIDENCE_OTHER_NETWORK: 'The trade belongs to another network, or your network file is older than the trade.',
  EVIDENCE_UNREADABLE: 'The file is not an evidence file, or is damaged.',
  EVIDENCE_WITHOUT_DATA: 'The data cannot be saved, because this evidence does not include it.',
  EXPORT_FORMAT_UNKNOWN: 'The file name does not end in the extension of a supported format.',
  EXPORT_NOT_POSSIBLE: 'The data cannot be exported in this way, for example because it exceeds a limit of the format.',
  FOLDER_CHANGED: 'Another program has changed the table that Vouchsafe writes to.',
  FOLDER_HOLDS_OTHER_DATA: "The table's destination already contains other data.",
  SERIES_TOO_MANY: 'You chose more series than a table can show.',
  SERIES_UNKNOWN: 'The data has no series with this name.',
  TABLE_APPEND_ONLY: 'The table needs a repair that removes rows, but its property `delta.appendOnly` forbids that.',
  TABLE_BUCKET_FAILED: "The table's bucket cannot be used, or does not support conditional writes.",
  TABLE_COLUMN_NOT_NUMBERS: 'No chart can be drawn, because the column contains no numbers.',
};
