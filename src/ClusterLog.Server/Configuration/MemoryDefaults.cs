using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Tracking;
using static ClusterLog.Protocol.Tracking.MemoryLimit;

namespace ClusterLog.Server.Configuration;

/// <summary>Fits the memory budgets that the operator has not set to the process's limit.</summary>
internal static class MemoryDefaults
{
    private const long MiB = 1 << 20;

    /// <summary>A little less than the heap of a container of 512 MiB, so that one of 512 MB starts too.</summary>
    private const long HeapBytesMin = 360 * MiB;

    /// <summary>Changes the options. Adds the origins of the changes, or an error if the limit is too small.</summary>
    public static LoadedConfiguration Apply(LoadedConfiguration configuration, MemoryLimit limit, int cores)
    {
        var origins = new Dictionary<string, string>(configuration.Origins, StringComparer.Ordinal);
        foreach (var path in Apply(configuration.Options.Broker, limit, origins.Keys))
        {
            origins[path] = $"default for a heap of {limit.HeapBytes / MiB} MiB";
        }

        // Small entries reach segments in pieces of about half the cache divided by the busy partitions.
        var factor = Math.Min(cores / 4, 4);
        if (factor > 1 && limit.HeapBytes >= AmpleBytes
            && origins.TryAdd("Storage.TailBytesMax", $"default for {cores} cores"))
        {
            configuration.Options.Broker.Storage.TailBytesMax *= factor;
        }

        return configuration with { Origins = origins, Errors = [.. configuration.Errors, .. Validate(limit)] };
    }

    /// <summary>Returns the paths of the settings that it has lowered.</summary>
    public static List<string> Apply(BrokerOptions options, MemoryLimit limit, ICollection<string> configured)
    {
        List<string> lowered = [];
        var limits = options.Limits;

        // A quarter is kept from any one caller, and must hold a frame.
        var bufferedMin = Math.Max(96 * MiB, 4L * limits.FrameBytesMax);
        var waitingMin = Math.Max(32 * MiB, 4 * Math.Max(limits.FrameBytesMax, limits.ProduceWindowBytes));
        Fit("Limits.BytesBufferedMax", limits.BytesBufferedMax, bufferedMin);
        Fit("Limits.BytesWaitingMax", limits.BytesWaitingMax, waitingMin);
        Fit("Limits.PeerOutboundBytesMax", limits.PeerOutboundBytesMax, limits.PeerFrameBytesMax, ThroughputBytes);
        Fit("Limits.ProducerBytesMax", limits.ProducerBytesMax, 16 * MiB);
        Fit("Storage.TailBytesMax", options.Storage.TailBytesMax, 4 * MiB, ThroughputBytes);
        Fit("TieredStorage.CacheBytes", options.TieredStorage.CacheBytes, 8 * MiB, ThroughputBytes);
        Fit("Compaction.MapBytesMax", options.Compaction.MapBytesMax, 8 * MiB);
        Fit("Compaction.IndexMemoryBytes", options.Compaction.IndexMemoryBytes, 8 * MiB);
        return lowered;

        void Fit(string path, long fullBytes, long bytesMin, long ampleBytes = AmpleBytes)
        {
            var bytes = configured.Contains(path) ? fullBytes : limit.Share(fullBytes, bytesMin, ampleBytes);
            if (bytes < fullBytes)
            {
                SettingTable.Find(path)!.TryWrite(new() { Broker = options }, OptionText.FormatBytes(bytes));
                lowered.Add(path);
            }
        }
    }

    public static IEnumerable<OptionError> Validate(MemoryLimit limit)
    {
        if (limit.HeapBytes < HeapBytesMin)
        {
            var found = $"a heap of {limit.HeapBytes / MiB} MiB";
            yield return new("The memory limit", found, $"at least {HeapBytesMin / MiB} MiB")
            {
                Note = "give the container 512 MiB or more, or raise DOTNET_GCHeapHardLimit",
            };
        }
    }
}
