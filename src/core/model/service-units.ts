/** A unit that runs a program, and so can have a reload. That of a mount unit would mount it again. */
export const isServiceUnit = ({
  standard,
  type,
}: {
  readonly standard: string;
  readonly type: string;
}): boolean => /^(?:systemd|service)$/.test(standard) && !/\.(?:mount|socket|timer|path)$/.test(type);
