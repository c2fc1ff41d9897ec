using System.Collections.Concurrent;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Jobs;

public class JobRunnerTests
{
    [Fact]
    public async Task Job_RunsOnOneBroker_ThroughFailureChangeAndFailover()
    {
        var running = new ConcurrentDictionary<(int Broker, long Version), bool>();
        await using var cluster = await StartAsync(
            3, options => options.AddHttpServices += services => services.AddSingleton<IBackgroundJob>(new Job(options.BrokerId, running)));
        var entry = new CatalogEntry(new("test", AclResourceType.Topic, "t"), default);
        await PutAsync();
        var first = await PutAsync();

        await cluster.Brokers[first - 1].StopAsync(Cancellation);
        await UntilAsync(() => Task.FromResult(running.Keys.ToArray() is [var only] && only.Broker != first));
        await cluster.Client.Admin.Catalog.ChangeAsync([CatalogChange.Delete(entry.Key)], Cancellation);
        await UntilAsync(() => Task.FromResult(running.IsEmpty));

        async Task<int> PutAsync()
        {
            var version = await cluster.Client.Admin.Catalog.ChangeAsync([CatalogChange.Put(entry)], Cancellation);
            await UntilAsync(() => Task.FromResult(running.Keys.ToArray() is [var only] && only.Version == version));
            return running.Keys.First().Broker;
        }
    }

    private sealed class Job(int broker, ConcurrentDictionary<(int, long), bool> running) : IBackgroundJob
    {
        private int _runs;

        public string Kind => "test";

        public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
        {
            running[(broker, entry.Version)] = _runs++ > 0 ? true : throw new IOException("The first run fails.");
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            running.TryRemove((broker, entry.Version), out _);
        }
    }
}
