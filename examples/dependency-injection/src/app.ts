import { Container, ContainerModule } from 'inversify';
import { type ClientOf, clientToken, METRICS, parentContainer, service } from 'synod';
import { Ledger, ledger } from './ledger.ts';
import { Statistics, Tariff } from './services.ts';
import { Teller } from './teller.ts';

export const createApp = () => {
  const container = new Container();
  container
    .bind(Tariff)
    .toDynamicValue(() => new Tariff().load())
    .inSingletonScope()
    .onDeactivation((tariff) => tariff.close());
  container.bind(Ledger).toResolvedValue((tariff: Tariff) => new Ledger(tariff), [Tariff]);
  container.bind(Teller).toResolvedValue((client: ClientOf<typeof ledger>) => new Teller(client), [clientToken(ledger)]);

  // Each node loads this module into its own container.
  const statistics = new ContainerModule(({ bind }) => {
    bind(Statistics)
      .toSelf()
      .inSingletonScope()
      .onDeactivation((each) => each.report());
    bind(METRICS).toService(Statistics);
  });

  const lifecycle = service(() => ({ start: async () => {}, stop: () => container.unbindAllAsync() }));

  return { container, lifecycle, parts: [parentContainer(container), statistics, ledger] };
};
