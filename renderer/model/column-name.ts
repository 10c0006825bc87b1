/** Formats a column's title with its unit. */
export { nameForPeople as columnName } from '../../core/dataset/table/exported.ts';
