using ClusterLog.Broker.State.Watching;

namespace ClusterLog.Broker.Hosting;

/// <content>What clients hear of changes.</content>
internal sealed partial class BrokerParts
{
    private const int WatchingRandom = 1001;

    /// <summary>Clients that wait for changes of the metadata and of leaders.</summary>
    private MetadataWatches Watches =>
        field ??= new MetadataWatches(NewRandom(WatchingRandom).NextInt64(1, long.MaxValue), Leaders, Time);
}
