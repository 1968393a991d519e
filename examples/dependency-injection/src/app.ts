import { Container, ContainerModule } from 'inversify';
import { METRICS, parentContainer, service } from 'synod';
import { ledger } from './ledger.js';
import { Statistics, Tariff } from './services.js';
import { Teller } from './teller.js';

export const createApp = () => {
  const container = new Container();
  container.bind(Tariff).toSelf().inSingletonScope();
  container.bind(Teller).toSelf().inSingletonScope();

  // The node loads this module into its own container.
  const statistics = new ContainerModule(({ bind }) => {
    bind(METRICS).to(Statistics).inSingletonScope();
  });

  const lifecycle = service(() => ({ start: async () => {}, stop: () => container.unbindAllAsync() }));

  return { container, parts: [parentContainer(container), statistics, lifecycle, ledger] };
};
