/** Converts between the XPath of a permission and its short form in crm syntax, for example `meta:web:target-role`. */
interface AclShortcut {
  readonly keyword: string;
  /** Returns `undefined` if the number of arguments is wrong. */
  readonly createXpath: (first: string | undefined, second: string | undefined) => string | undefined;
}

/** The XPath for `KEYWORD:RSC[:NAME]`: an attribute set of a resource, or one value in it. */
const createResourceXpath =
  (setName: string): AclShortcut['createXpath'] =>
  (resource, name) => {
    if (resource === undefined) return undefined;
    const xpath = `//primitive[@id='${resource}']/${setName}`;
    return name === undefined ? xpath : `${xpath}/nvpair[@name='${name}']`;
  };

/** The XPath for `KEYWORD[:NAME]`: all values below an element, or one of them. */
const createValueXpath =
  (xpath: string): AclShortcut['createXpath'] =>
  (name, extraArgument) => {
    if (extraArgument !== undefined) return undefined;
    return name === undefined ? xpath : `${xpath}/nvpair[@name='${name}']`;
  };

const SHORTCUTS: readonly AclShortcut[] = [
  { keyword: 'meta', createXpath: createResourceXpath('meta_attributes') },
  { keyword: 'params', createXpath: createResourceXpath('instance_attributes') },
  { keyword: 'utilization', createXpath: createResourceXpath('utilization') },
  {
    keyword: 'location',
    createXpath: (resource, extraArgument) =>
      resource === undefined || extraArgument !== undefined
        ? undefined
        : `//rsc_location[@id='cli-prefer-${resource}' and @rsc='${resource}']`,
  },
  { keyword: 'property', createXpath: createValueXpath('//crm_config/cluster_property_set') },
  {
    keyword: 'node',
    createXpath: (node, extraArgument) => {
      if (extraArgument !== undefined) return undefined;
      return node === undefined ? '//nodes/node' : `//nodes/node[@uname='${node}']`;
    },
  },
  { keyword: 'nodeattr', createXpath: createValueXpath('//nodes/node/instance_attributes') },
  {
    keyword: 'nodeutil',
    // The XPath of crmsh tests @uname of `utilization`, which has no such attribute.
    createXpath: (node, extraArgument) => {
      if (extraArgument !== undefined) return undefined;
      return node === undefined ? '//nodes/node/utilization' : `//nodes/node[@uname='${node}']/utilization`;
    },
  },
  { keyword: 'status', createXpath: argument => (argument === undefined ? '/cib/status' : undefined) },
  { keyword: 'cib', createXpath: argument => (argument === undefined ? '/cib' : undefined) },
];

export function expandAclShortcut(text: string): string | undefined {
  const [keyword = '', first, second, ...extraArguments] = text.split(':');
  if (extraArguments.length > 0 || first === '' || second === '') return undefined;
  const shortcut = SHORTCUTS.find(candidate => candidate.keyword === keyword.toLowerCase());
  return shortcut?.createXpath(first, second);
}

const NAME_CONDITION = /\[@(?:id|uname|name)='([^']*)'/g;

/** Finds the short form of an XPath by expanding each shortcut with the names in the XPath. */
export function findAclShortcut(xpath: string): string | undefined {
  const names = [...xpath.matchAll(NAME_CONDITION)].map(([, name = '']) => name.replace(/^cli-prefer-/, ''));
  if (names.some(name => /[\s:"]/.test(name) || name === '')) return undefined;
  return SHORTCUTS.map(({ keyword }) => [keyword, ...names].join(':')).find(
    text => expandAclShortcut(text) === xpath,
  );
}
