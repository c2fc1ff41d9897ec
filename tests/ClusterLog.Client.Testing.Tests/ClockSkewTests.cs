namespace ClusterLog.Client.Testing.Tests;

/// <summary>Clients whose clocks are wrong, with real brokers.</summary>
public sealed class ClockSkewTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(-400)]
    [InlineData(400)]
    public async Task DeliverAfter_CountsFromBrokerTime_AlsoAfterTheClockIsSet_AndDeliverAtIsKept(int skewDays)
    {
        var (time, delay) = (new SkewedTime { Days = skewDays }, TimeSpan.FromDays(1));
        var due = DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()) + delay;
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["t"], PartitionsDefault = 1 }, Cancelled);
        await using var client = cluster.CreateClient(options => options.TimeProvider = time);
        await using var producer = client.CreateProducer(new ProducerOptions { WriteKeyHashes = true });
        var record = new ProducerRecord("t", new byte[1]) { Key = new byte[1] };

        // The first record is accepted before any handshake.
        await producer.ProduceAsync(record with { DeliverAfter = delay }, Cancelled);
        await producer.ProduceAsync(record with { DeliverAfter = delay }, Cancelled);
        await producer.ProduceAsync(record with { DeliverAt = due }, Cancelled);
        time.Days = 0;
        await producer.ProduceAsync(record with { DeliverAfter = delay }, Cancelled);

        var read = await client.ConsumeAsync(new ConsumeOptions { Topic = "t", UntilEnd = true }, Cancelled).ToListAsync(Cancelled);
        Assert.Equal((4, due), (read.Count, read[2].DeliverAt));
        Assert.All(read, one => Assert.InRange(one.DeliverAt!.Value, due, due + delay));
    }

    [Fact]
    public async Task Respond_WithAClockThatIsAhead_HandlesALiveRequest()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Topics = ["t"] }, Cancelled);
        await using var caller = cluster.CreateClient();
        await using var ahead = cluster.CreateClient(options => options.TimeProvider = new SkewedTime { Days = 1 });
        await caller.Admin.CreateSubscriptionAsync("service", "t", cancellationToken: Cancelled);
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var responding = ahead.RespondAsync(
            "service", static (request, _) => Task.FromResult(request.Record.Value!.Value), null, stopping.Token);

        var patient = new RequestOptions { Timeout = TimeSpan.FromMinutes(1) };
        var reply = await caller.RequestAsync("t", "a"u8.ToArray(), patient, Cancelled);

        Assert.Equal("a"u8.ToArray(), reply.Value!.Value.ToArray());
        await stopping.CancelAsync();
        await responding;
    }

    private sealed class SkewedTime : TimeProvider
    {
        public int Days { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(Days);
    }
}
