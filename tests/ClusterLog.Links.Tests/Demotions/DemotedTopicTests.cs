using ClusterLog.Client;
using ClusterLog.Links.Tests.Queues;
using ClusterLog.Protocol;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Queues.QueueScene;

namespace ClusterLog.Links.Tests.Demotions;

public sealed class DemotedTopicTests(TwoSites sites)
{
    private readonly QueueScene _scene = new(sites.Source, sites.Target);

    private string Name => _scene.Name;

    private Admin Admin => _scene.Source.Admin;

    [Fact]
    public async Task Clients_AreRefusedWithTheReasonUntilTheUndo()
    {
        await DemoteQueueAsync($"dead.letter.topic={await sites.Source.CreateTopicAsync()}");
        await using var worker = _scene.Source.OpenWorker(Name);
        using var kafka = sites.Source.Producer();
        Func<Task>[] writers =
        [
            () => _scene.ProduceAsync(_scene.Record("b")),
            () => Admin.PurgeTopicAsync(Name, cancellationToken: Token),
            () => Admin.Queues.PurgeAsync(Name, Token),
            () => Admin.SeekSubscriptionAsync(Name, StartPosition.Earliest, cancellationToken: Token),
            () => Admin.RetireTopicAsync(Name, Token),
            () => Admin.PurgeDeadLettersAsync(Name, Token),
            () => Admin.RedriveAsync(Name, null, Token),
        ];

        foreach (var write in writers)
        {
            var error = await Assert.ThrowsAsync<ClusterLogException>(write);
            Assert.Equal(ErrorCode.ReadOnlyMirror, error.Code);
            Assert.Contains("was demoted: moved", error.Message, StringComparison.Ordinal);
        }

        var refusal = await Assert.ThrowsAsync<Confluent.Kafka.ProduceException<string?, string?>>(
            () => kafka.ProduceAsync(Name, new() { Value = "b" }, Token));
        Assert.Equal(Confluent.Kafka.ErrorCode.PolicyViolation, refusal.Error.Code);
        Assert.Empty(await worker.ReceiveAsync(1, TimeSpan.Zero, Token));

        var waiting = ReceiveAsync(worker, 2);
        await Admin.UndoDemotionAsync(Name, Token);
        await kafka.ProduceAsync(Name, new() { Value = "c" }, Token);
        Assert.Equal(["a", "c"], (await waiting).Select(TextOf));
    }

    [Fact]
    public async Task Records_OutliveRetentionAndTheLastConsumerUntilTheUndo()
    {
        await DemoteQueueAsync("auto.delete=true");
        await (await Admin.Queues.AttachAsync(Name, cancellationToken: Token)).DisposeAsync();

        // A writable topic shows that retention has had its turn.
        var other = await sites.Source.CreateTopicAsync();
        await sites.Source.ProduceAsync(other);
        await Admin.AlterTopicAsync(Name, Settings("retention.bytes=0"), Token);
        await Admin.AlterTopicAsync(other, Settings("retention.bytes=0"), Token);
        await UntilEmptyAsync(other);
        Assert.Single(await sites.Source.ReadNativeAsync(Name));

        await Admin.UndoDemotionAsync(Name, Token);
        await UntilEmptyAsync(Name);

        Task UntilEmptyAsync(string topic) => UntilAsync(async () =>
            await Admin.ListOffsetsAsync(topic, StartPosition.Earliest, Token) is [{ Offset.Value: 1 }]);
    }

    [Fact]
    public async Task Link_CopiesTheTopicButNotItsDemotion()
    {
        await DemoteQueueAsync();
        await _scene.LinkAsync();

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => _scene.Target.Admin.DemoteTopicAsync(Name, null, Token));
        await _scene.PromoteAsync();

        Assert.Equal(ErrorCode.ReadOnlyMirror, error.Code);
        Assert.Equal(1, (await sites.Target.ProduceAsync(Name))[0].Offset.Value);
    }

    [Theory]
    [InlineData("a\r\nb", 1)]
    [InlineData("a", 501)]
    public async Task Demote_InvalidReason_IsRefused(string text, int times)
    {
        var topic = await sites.Source.CreateTopicAsync();

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => Admin.DemoteTopicAsync(topic, string.Concat(Enumerable.Repeat(text, times)), Token));

        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.False(_scene.Original.Topics[topic].Config.IsDemoted);
    }

    private async Task DemoteQueueAsync(params string[] settings)
    {
        await _scene.CreateQueueAsync("", settings);
        await _scene.ProduceAsync(_scene.Record("a"));
        await Admin.DemoteTopicAsync(Name, "moved", Token);
    }
}
