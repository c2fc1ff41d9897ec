using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Producing;

public sealed class DuplicateHeaderTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Produce_RepeatedHeaderName_IsStoredInOrderOnlyIfAllowed()
    {
        await using var cluster = new FakeCluster();
        cluster.AddTopic("t", 1);
        await using var client = cluster.CreateClient();
        await using var strict = client.CreateProducer();
        await using var lenient = client.CreateProducer(new ProducerOptions { AllowDuplicateHeaders = true });
        var record = Text.Record("v") with { Headers = [new("a", new byte[] { 1 }), new("b", new byte[] { 2 }), new("a", new byte[] { 3 })] };

        await Assert.ThrowsAsync<ArgumentException>(() => strict.ProduceAsync(record, Cancel));

        // The first record waits for metadata; the second takes the direct path.
        await lenient.ProduceAsync(record, Cancel);
        await lenient.ProduceAsync(record, Cancel);

        var read = await Text.ReadAsync(client, new ConsumeOptions { Topic = "t", UntilEnd = true });
        Assert.Equal(
            ["a1 b2 a3", "a1 b2 a3"],
            read.Select(one => string.Join(' ', one.Headers.Select(header => $"{header.Name}{header.Value?.Span[0]}"))));
    }
}
