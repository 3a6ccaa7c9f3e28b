/** For each route of an OpenAPI document: the names of its parameters and fields, and their fixed values as `=VALUE`. */
export function listApi(document): Record<string, readonly string[]> {
  const collect = (part, names: Set<string>): Set<string> => {
    if (typeof part !== 'object' || part === null) return names;
    if (typeof part.$ref === 'string' && !names.has(part.$ref)) {
      names.add(part.$ref);
      collect(
        part.$ref
          .split('/')
          .slice(1)
          .reduce((parent, key) => parent?.[key], document),
        names,
      );
    }
    if (typeof part.in === 'string') names.add(part.name);
    for (const name of Object.keys(part.properties ?? {})) names.add(name);
    for (const value of [part.enum, part.const].flat())
      if (typeof value === 'string') names.add(`=${value.replaceAll(' ', '_')}`);
    for (const child of Object.values(part)) collect(child, names);
    return names;
  };
  return Object.fromEntries(
    Object.entries(document.paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => [
        `${method.toUpperCase()} ${path}`,
        [...collect(operation, new Set())].filter(name => !name.startsWith('#')),
      ]),
    ),
  );
}
