using System.Reflection;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Tracking;
using ClusterLog.PubSub.Wire;
using ClusterLog.Server;
using ClusterLog.Server.Configuration;
using ClusterLog.Server.Tests;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

public sealed class MemoryLimitTests
{
    private const long MiB = 1 << 20;

    private static readonly string[] Print =
        ["run", "--broker-id", "1", "--cluster", "1=127.0.0.1:9401", "--data-dir", "unused", "--print-config"];

    [Theory]
    [InlineData(4, 6144, false, 48)]
    [InlineData(8, 6144, false, 96)]
    [InlineData(64, 6144, false, 192)]
    [InlineData(64, 3072, false, 48)]
    [InlineData(64, 6144, true, 48)]
    public void Apply_WithCoresAndMemory_RaisesAnUnsetCache(int cores, long heapMiB, bool isSet, long tailMiB)
    {
        Dictionary<string, string> origins = isSet ? new() { ["Storage.TailBytesMax"] = "--set" } : [];
        var applied = MemoryDefaults.Apply(new LoadedConfiguration(new(), origins, []), new(heapMiB * MiB), cores);
        Assert.Equal(tailMiB * MiB, applied.Options.Broker.Storage.TailBytesMax);
    }

    [Theory]
    [InlineData(384, 1, 96, 12)]
    [InlineData(1536, 1, 256, 48)]
    [InlineData(3072, 3, 170, 32)]
    public void Apply_WithALimit_SharesItAmongTheBrokers(long heapMiB, int brokers, long bufferedMiB, long tailMiB)
    {
        var options = new BrokerOptions();
        MemoryDefaults.Apply(options, new(heapMiB * MiB, brokers), configured: []);
        Assert.Equal(bufferedMiB * MiB, options.Limits.BytesBufferedMax);
        Assert.Equal(tailMiB * MiB, options.Storage.TailBytesMax);
    }

    [Theory]
    [InlineData(1536)]
    [InlineData(3072)]
    [InlineData(6144)]
    public void Budgets_OfAllFrontEndsTogether_FitTheHeap(long heapMiB)
    {
        var limit = new MemoryLimit(heapMiB * MiB);
        var options = new BrokerOptions();
        MemoryDefaults.Apply(new(new() { Broker = options }, new Dictionary<string, string>(), []), limit, cores: 64);
        var withoutSetting =
            from name in typeof(MemoryDefaults).Assembly.GetReferencedAssemblies()
            where name.Name!.StartsWith("ClusterLog.", StringComparison.Ordinal)
            from type in Assembly.Load(name).GetTypes()
            from member in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            where member.FieldType == typeof(MemoryShare)
            let share = (MemoryShare)member.GetValue(null)!
            // Those for requests have the highest minimums, and a reserve of another quarter.
            let isForRequests = share.BytesMin >= 32 * MiB
                && type.Name is not ("ColdFetches" or "ChannelLimits" or "RecordSpill")
            select (Owner: type.Name, Bytes: (long)share.Within(limit) * (isForRequests ? 5 : 4) / 4);
        long[] others =
        [
            // AMQP, Redis, large frames and Pub/Sub's other requests derive further budgets from these three.
            2 * options.Limits.BytesBufferedMax,
            options.Limits.BytesWaitingMax * 11 / 8,
            PubSubLimits.RequestMemory.Within(limit) / 8 * 5,
            2 * options.Limits.PeerOutboundBytesMax,
            options.Storage.TailBytesMax,
            options.TieredStorage.CacheBytes,
            options.Compaction.MapBytesMax,
            options.Compaction.IndexMemoryBytes,
        ];

        Assert.Contains(withoutSetting, static budget => budget.Owner == "RecordSpill");
        Assert.InRange((withoutSetting.Sum(static budget => budget.Bytes) + others.Sum()) / MiB, 0, heapMiB);
    }

    [Theory]
    [InlineData(360, 16)]
    [InlineData(1536, 64)]
    [InlineData(24_000, 256)]
    public void Apply_WithALimit_GivesProducersTheirShare(long heapMiB, long producersMiB)
    {
        var options = new BrokerOptions();
        MemoryDefaults.Apply(options, new(heapMiB * MiB), configured: []);
        Assert.Equal(producersMiB * MiB, options.Limits.ProducerBytesMax);
    }

    [Fact]
    public void Apply_WithAmpleMemory_ChangesNothing() =>
        Assert.Empty(MemoryDefaults.Apply(new(), new(6144 * MiB), configured: []));

    [Fact]
    public async Task PrintConfig_WithALimit_ShowsTheSharesAndKeepsWhatIsSet()
    {
        await using var server = ServerProcess.Start(
            [("DOTNET_GCHeapHardLimit", "0x18000000")], [.. Print, "--set", "Limits.BytesBufferedMax=1GiB"]);
        Assert.Equal(0, await server.ExitCodeAsync(Cancellation));
        var output = string.Join('\n', server.Output);
        Assert.Matches(@"Limits\.BytesBufferedMax += 1 GiB", output);
        Assert.Matches(@"Storage\.TailBytesMax += 12 MiB  \[default for a heap of 384 MiB\]", output);
    }

    [Fact]
    public async Task Run_WithTooSmallALimit_IsRefused()
    {
        await using var server = ServerProcess.Start([("DOTNET_GCHeapHardLimit", "0xC000000")], Print);
        Assert.Equal(ExitCode.Usage, await server.ExitCodeAsync(Cancellation));
        Assert.Contains("found a heap of 192 MiB; allowed: at least 360 MiB", string.Join('\n', server.Error));
    }

    [Fact]
    public void IdleCollection_AfterEachBurst_IsDueOnce()
    {
        var collection = new IdleCollection();
        foreach (var allocated in new[] { 1000 * MiB, 2000 * MiB })
        {
            Assert.False(collection.IsDue(allocated, 600 * MiB));
            Assert.True(collection.IsDue(allocated, 600 * MiB));
            Assert.False(collection.IsDue(allocated, 600 * MiB));
            Assert.False(collection.IsDue(allocated, 200 * MiB));
        }
    }

    [Theory]
    [InlineData(new[] { 10, 100, 200, 380, 100, 380 }, new int[0])]
    [InlineData(new[] { 400, 450, 451, 460, 400, 452 }, new[] { 451, 452 })]
    [InlineData(new[] { 800, 901, 910, 1000, 1020 }, new[] { 901, 1020 })]
    public void GrowthCollection_LargeHeap_IsDueOnceForEachEighth(int[] sizesMiB, int[] dueAtMiB)
    {
        var collection = new GrowthCollection();
        Assert.Equal(dueAtMiB, sizesMiB.Where(size => collection.IsDue(size * MiB)).ToArray());
    }
}
