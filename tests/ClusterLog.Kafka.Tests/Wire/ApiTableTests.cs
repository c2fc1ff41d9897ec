using System.Buffers;
using ClusterLog.Kafka.Wire;
using ClusterLog.Testing;

namespace ClusterLog.Kafka.Tests.Wire;

public sealed class ApiTableTests(SingleBroker cluster)
{
    [Fact]
    public void EveryMessage_InEveryVersion_RoundTrips()
    {
        var random = new Random(1);
        var cases = from api in cluster.Protocol.Apis.Values
                    from type in new[] { api.Request, api.Response }
                    from version in Enumerable.Range(api.Versions.Min, api.Versions.Max - api.Versions.Min + 1)
                    from repeat in Enumerable.Range(0, 10)
                    select (type, (short)version, version >= api.Versions.Flexible);
        foreach (var (type, version, isFlexible) in cases)
        {
            var (first, second, codec) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>(), MessageCodec.Of(type));
            codec.Write(new(first, version, isFlexible), Samples.Of(type, random));
            var reader = new KafkaReader(first.WrittenMemory, version, isFlexible);
            codec.Write(new(second, version, isFlexible), codec.Read(ref reader));
            Assert.True(reader.Remaining == 0 && first.WrittenSpan.SequenceEqual(second.WrittenSpan), $"{type.Name} version {version}");
        }
    }

    [Fact]
    public void CompatibilityPage_ListsEveryApiWithItsVersions()
    {
        var page = File.ReadAllText(Path.Combine(RepositoryRoot.Path, "docs/protocols/kafka.md"));

        var missing = cluster.Protocol.Apis.Values
            .Select(api => $" {api.Name["Kafka".Length..]} {string.Join('-', new[] { api.Versions.Min, api.Versions.Max }.Distinct())}")
            .Where(entry => !page.Contains(entry + ",", StringComparison.Ordinal) && !page.Contains(entry + " |", StringComparison.Ordinal));

        Assert.True(!missing.Any(), string.Join(',', missing));
    }
}
