/** Finds a new file system whose disk another resource has under another name. */

import { listValues } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { type Check, getDiskPath, type NewService, type ServiceResult, warnOf } from './services.ts';

const getDevice = ({ parameters }: NewService): string => parameters.get('device') ?? '';

export function checkSameDisks(all: readonly NewService[]): Check | undefined {
  const services = all.filter(({ mayRunHere, rivalDisks }) => mayRunHere && rivalDisks.length > 0);
  if (services.length === 0) return undefined;

  const rivals = services.flatMap(({ rivalDisks }) => rivalDisks);
  const devices = [...new Set([...services.map(getDevice), ...rivals.map(({ device }) => device)])];

  const read = (output: string): readonly ServiceResult[] => {
    const getNumber = (device: string): string | undefined =>
      listValues(output, String(devices.indexOf(device)))[0];

    return services.flatMap(service => {
      const device = getDevice(service);
      const number = getNumber(device);
      // The configuration alone shows a rival with the same name.
      const rival = service.rivalDisks.find(
        other => other.device !== device && getNumber(other.device) === number,
      );
      if (number === undefined || rival === undefined) return [];

      const text = `${device} of ${service.id} is the disk that ${rival.id} mounts, and two hosts with one disk destroy its data; choose another disk`;
      return [warnOf(service.id, text)];
    });
  };
  const paths = devices.map(getDiskPath);
  return { script: formatShellCall('node-check/scripts/device-numbers.sh', ...paths), read };
}
