/**
 * Pacemaker runs its agents in pacemaker.service, so administrators put the limits and variables of their services into a
 * drop-in of that unit. Here the agents run in pacemaker-execd.service.
 */

const KEY = 'agent-setting';
const INHERITED =
  'Limit[A-Z]+|Environment(File)?|PassEnvironment|UMask|Nice|CPUAffinity|NUMA[A-Za-z]+|OOMScoreAdjust|SupplementaryGroups|Memory(Max|High|Limit)|CPUQuota';
/** A line with only such variables is meant for the daemon. */
const FOR_DAEMON = '^Environment=("?(PCMK|NODE)_[^ ]* *)+$';

/** Prints `KEY SETTING FILE` for each line that no drop-in of the executor has, but no value: it can be a password. */
export const formatAgentSettingScript = (root = ''): string => `list_settings() {
  sed -E 's/[[:space:]]+$//; s/^[[:space:]]*([A-Za-z]+)[[:space:]]*=[[:space:]]*/\\1=/' "$@" 2>/dev/null | grep -E '^(${INHERITED})=.' | grep -Ev '${FOR_DAEMON}'
}
for file in ${listDropIns(root, 'pacemaker')}; do
  list_settings "$file" | while read -r setting; do
    case "
$(list_settings ${listDropIns(root, 'pacemaker-execd')})
" in *"
$setting
"*) ;; *) echo "${KEY} \${setting%%=*} $file" ;; esac
  done
done`;

function listDropIns(root: string, unit: string): string {
  const folders = ['/etc', '/run', '/usr/local/lib', '/usr/lib'];
  return folders.map(folder => `${root}${folder}/systemd/system/${unit}.service.d/*.conf`).join(' ');
}

/** A warning for each file in the output of that script. */
export const describeAgentSettings = (host: string, lines: readonly string[]): readonly string[] =>
  listAgentSettings(lines).map(text => `${host}: ${text}`);

export function listAgentSettings(lines: readonly string[]): readonly string[] {
  const settings = [...new Set(lines)].map(line => line.split(' ')).filter(([key]) => key === KEY);
  return [...Map.groupBy(settings, words => words.slice(2).join(' '))].map(
    ([file, found]) =>
      `agents and their services do not get ${found.map(([, name]) => `${name}=`).join(', ')} from ${file}; ` +
      'copy these lines to a drop-in in /etc/systemd/system/pacemaker-execd.service.d/',
  );
}
