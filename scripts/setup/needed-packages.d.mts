export function neededPackages(locked: Record<string, object>): Record<string, object>;
