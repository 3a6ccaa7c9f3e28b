/** The page without a server: the real daemons in a simulated world, or an opened CIB. */
import { ArrowLeft, Pause, Play, Power, Unplug } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import { child, type XmlElement } from '../core/xml/element.ts';
import { commitStore, draftStore } from '../page/data/draft.ts';
import { setBackend, useLive } from '../page/data/live.ts';
import { select, selection, splitList, useSelection } from '../page/data/selection.ts';
import { Store, useStore } from '../page/data/store.ts';
import { Frame, render } from '../page/frame.tsx';
import { Button, Field, FileButton, Sheet, Tabs } from '../page/parts/controls.tsx';
import { Dialog, dialogStore } from '../page/parts/dialog.tsx';
import { readXml } from '../planning/planner.ts';
import { LocalBackend } from './backend.ts';
import { createCib, EXAMPLE, prepareForSimulation } from './example.ts';
import { type Model, PaperModel, SimulatedModel, STEP_MS } from './models.ts';

let configuration = createCib(EXAMPLE);
let runs = 0;

function connect(model: Model) {
  const backend = new LocalBackend(model);
  setBackend(backend);
  draftStore.set(null);
  commitStore.set(null);
  backend.publish();
  runs += 1;
  return { backend, number: runs };
}

function createSimulation(cib: XmlElement): Model {
  const { seed, faults } = selection.get();
  return new SimulatedModel(cib, Math.trunc(Number(seed)) || 1, splitList(faults));
}

const run = new Store(connect(createSimulation(configuration)));

function restart(seed = selection.get().seed): void {
  select({ seed, faults: '' });
  run.set(connect(createSimulation(configuration)));
}

/** A CIB with a status is shown as it is. A configuration starts a simulated cluster. */
function openText(text: string): void {
  if (text.startsWith('BZh')) throw new Error('Unpack the file with bunzip2 first');
  const xml = text.trimStart().startsWith('<') ? readXml(text) : undefined;
  if (xml !== undefined && child(xml, 'status')?.children[0] !== undefined)
    run.set(connect(new PaperModel(xml)));
  else {
    configuration = prepareForSimulation(createCib(text));
    restart();
  }
}

const SeedDialog = (): ReactNode => (
  <Dialog title="Start again" action="Start" onSubmit={({ seed }) => restart(seed)}>
    <Field
      name="seed"
      label="Seed"
      type="number"
      required
      min={1}
      max={1e9}
      defaultValue={selection.get().seed || 1}
    />
    <p className="hint">
      The address of this page has the seed and your faults: a colleague who opens it sees the same run.
      Commits and opened files are not part of it.
    </p>
  </Dialog>
);

function Playground(): ReactNode {
  const { backend, number } = useStore(run);
  const { model } = backend;
  const { seed } = useSelection();
  const isSimulated = model instanceof SimulatedModel;
  const actions = (
    <span className="actions">
      <Button onClick={() => dialogStore.set(<SeedDialog />)}>Seed {seed || 1}…</Button>
      <FileButton onOpen={openText}>Open a CIB or crm text…</FileButton>
    </span>
  );
  const toolbar = (
    <div className="toolbar">
      <h2 className="hidden">Simulation</h2>
      <Sheet
        title="Playground"
        hint={actions}
        tools={
          isSimulated ? (
            <Speed backend={backend} model={model} />
          ) : (
            <span className="hint">an opened CIB: commits run on paper</span>
          )
        }
      >
        {isSimulated && <Faults backend={backend} model={model} />}
      </Sheet>
    </div>
  );
  // A saved file has no server beside it.
  const wayBack = location.protocol !== 'file:' && (
    <a href="./">
      <ArrowLeft />
      Back to the cluster
    </a>
  );
  return (
    <Frame key={number} toolbar={toolbar}>
      {wayBack}
    </Frame>
  );
}

interface SimulationProps {
  readonly backend: LocalBackend;
  readonly model: SimulatedModel;
}

const SPEEDS = { 1: '1×', 5: '5×', 20: '20×' };

function Speed({ backend, model }: SimulationProps): ReactNode {
  const [speed, setSpeed] = useState('1');
  const [isPaused, setPaused] = useState(false);
  useLive();
  useEffect(() => {
    if (isPaused) return;
    const timer = setInterval(() => {
      for (let i = 0; i < Number(speed); i += 1) model.advance();
      backend.publish();
    }, STEP_MS);
    return () => clearInterval(timer);
  }, [backend, model, speed, isPaused]);
  return (
    <>
      <Button aria-label={isPaused ? 'Continue' : 'Pause'} onClick={() => setPaused(!isPaused)}>
        {isPaused ? <Play /> : <Pause />}
      </Button>
      <Tabs options={SPEEDS} value={speed} onChange={setSpeed} />
      <span className="hint">
        {model.viewpoint === undefined
          ? 'all nodes are off: this is the last known state'
          : `the real daemons in this browser, as seen from ${model.viewpoint}`}
      </span>
    </>
  );
}

function Faults({ backend, model }: SimulationProps): ReactNode {
  const services =
    useLive().overview?.resources.filter(({ agent }) => agent !== '' && !agent.startsWith('stonith:')) ?? [];
  const add = (kind: string, subject?: string): void => {
    model.addFault(kind, subject);
    select({ faults: model.faults.join() });
    backend.publish();
  };
  const isRandom = model.faults.some(fault => fault.includes('.random.'));
  return (
    <div className="faults">
      {model.nodes.map(({ member: { name }, isPowered }) => (
        <span key={name} className="actions">
          {name}
          <Button
            title={`Power off ${name}`}
            aria-pressed={!isPowered}
            onClick={() => add(isPowered ? 'off' : 'on', name)}
          >
            <Power />
          </Button>
          <Button
            title={`Cut the network of ${name}`}
            aria-pressed={model.isolated.has(name)}
            onClick={() => add(model.isolated.has(name) ? 'connect' : 'cut', name)}
          >
            <Unplug />
          </Button>
        </span>
      ))}
      <select aria-label="Kill a service" value="" onChange={({ target }) => add('kill', target.value)}>
        <option value="">Kill a service…</option>
        {services.map(({ id }) => (
          <option key={id}>{id}</option>
        ))}
      </select>
      <Button disabled={isRandom} onClick={() => add('random')}>
        {isRandom ? 'Random faults are on' : 'Random faults'}
      </Button>
    </div>
  );
}

render(<Playground />);
