using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests;

/// <summary>Three brokers; the topic <c>t</c> has three partitions of ten records, whose times are their offsets in seconds.</summary>
public sealed class AdminGroupTests : IAsyncDisposable
{
    private const int RecordCount = 10;

    private static readonly GroupMember Member = new(
        "m", "i", "app", "10.0.0.7", "", 3, 45_000, ["t"], "", [new TopicPartitions("t", [0, 1])], [new TopicPartitions("t", [2])]);

    private readonly FakeCluster _cluster = new(3);
    private readonly FakePartition[] _partitions;
    private readonly ClusterLogClient _client;

    public AdminGroupTests()
    {
        _partitions = _cluster.AddTopic("t", 3);
        _client = _cluster.CreateClient();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task ListGroups_SeveralCoordinators_PutsTheirGroupsInOrder()
    {
        Array.ForEach(["d", "a", "c", "b"], name => Commit(name, "t", 0, 1));
        _cluster.FindGroup("c").Stranger = Member;
        var groups = await _client.Admin.ListGroupsAsync(Cancel);
        Assert.Equal(["a", "b", "c", "d"], groups.Select(group => group.Name));
        Assert.Equal([0, 0, 1, 0], groups.Select(group => group.MemberCount));
        Assert.Equal(4, groups.Select(group => group.Coordinator).Distinct().Count());
    }

    [Fact]
    public async Task ListGroups_CoordinatorWithoutLeader_WaitsUntilItHasOne()
    {
        Array.ForEach(["a", "b"], name => Commit(name, "t", 0, 1));
        _cluster.CoordinatorLeaders[1] = 0;
        var listing = _client.Admin.ListGroupsAsync(Cancel);
        await _cluster.WaitUntilAsync(() => _cluster.GroupListings >= 6);
        Assert.False(listing.IsCompleted);
        _cluster.CoordinatorLeaders[1] = 2;
        Assert.Equal(["a", "b"], (await listing).Select(group => group.Name));
    }

    [Fact]
    public async Task ListGroups_CoordinatorThatStaysWithoutLeader_FailsAndNamesIt()
    {
        await using var client = _cluster.CreateClient(requestTimeout: TimeSpan.FromMilliseconds(300));
        _cluster.CoordinatorLeaders[2] = 0;
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => client.Admin.ListGroupsAsync(Cancel));
        Assert.Equal(ErrorCode.LeaderNotAvailable, error.Code);
        Assert.Contains("(2)", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ListGroups_NoGroupEverUsed_IsEmpty()
    {
        _cluster.CoordinatorLeaders = [];
        Assert.Empty(await _client.Admin.ListGroupsAsync(Cancel));
    }

    [Fact]
    public async Task DescribeGroup_Members_HaveTheirPartitionsAndWhatTheyLetGoOf()
    {
        Commit("g", "t", 0, 0);
        _cluster.FindGroup("g").Stranger = Member;
        var group = await _client.Admin.DescribeGroupAsync("g", Cancel);
        Assert.Equal(GroupState.Stable, group.State);
        var member = Assert.Single(group.Members);
        Assert.Equal(TimeSpan.FromSeconds(45), member.SessionTimeout);
        Assert.Equal([new("t", 0), new("t", 1)], member.Assigned);
        Assert.Equal([new("t", 2)], member.Revoked);
        Assert.Equal(["m", "m", "m"], group.Partitions.Select(partition => partition.MemberId));
        Assert.Equal([0L, null, null], group.Partitions.Select(partition => partition.CommittedOffset?.Value));
        Assert.Equal([0L, null, null], group.Partitions.Select(partition => partition.Lag));
    }

    [Fact]
    public async Task DescribeGroup_Behind_TellsByHowManyRecordsAndSinceWhen()
    {
        await ProduceAsync();
        Commit("g", "t", 0, 4);
        Commit("g", "t", 1, RecordCount);
        Commit("g", "t", 2, 1);
        _partitions[2].LogStart = 7;
        var partitions = (await _client.Admin.DescribeGroupAsync("g", Cancel)).Partitions;
        Assert.Equal([6L, 0, 3], partitions.Select(partition => partition.Lag));
        Assert.Equal([0L, 0, 6], partitions.Select(partition => partition.Missed));
        Assert.Equal([Time(4), null, Time(7)], partitions.Select(partition => partition.OldestTimestamp));
        Assert.True(partitions[0].TimeLag > partitions[2].TimeLag);
        Assert.Equal(TimeSpan.Zero, partitions[1].TimeLag);
        Assert.Equal(5, partitions[1].CommittedAt!.Value.ToUnixTimeSeconds());
    }

    [Fact]
    public async Task DescribeGroup_BatchesTooLargeForOneAnswer_ReadsTheTimeOfEach()
    {
        var large = _cluster.AddTopic("large", 18);
        for (var i = 0; i < large.Length; i++)
        {
            Commit("g", "large", i, 0);
        }

        await using (var producer = _client.CreateProducer())
        {
            await Task.WhenAll(Enumerable.Range(0, large.Length).Select(i => producer.ProduceAsync(
                new ProducerRecord("large", new byte[1_000_000]) { Partition = i, Timestamp = Time(i) }, Cancel)));
        }

        var partitions = (await _client.Admin.DescribeGroupAsync("g", Cancel)).Partitions;
        Assert.Equal(Enumerable.Range(0, large.Length).Select(i => (DateTimeOffset?)Time(i)), partitions.Select(partition => partition.OldestTimestamp));
    }

    [Fact]
    public async Task DescribeGroup_PartitionWithoutLeaderAndTopicThatIsGone_TellsTheRest()
    {
        await ProduceAsync();
        Array.ForEach([0, 1, 2], partition => Commit("g", "t", partition, 4));
        Commit("g", "gone", 0, 4);
        _cluster.MoveLeader(_partitions[1], 0);
        var group = await _client.Admin.DescribeGroupAsync("g", Cancel);
        var partitions = group.Partitions;
        Assert.Equal([new("t", 1)], group.Unanswered);
        Assert.Equal(["gone/0", "t/0", "t/1", "t/2"], partitions.Select(partition => partition.Partition.ToString()));
        Assert.Equal([null, 6L, null, 6], partitions.Select(partition => partition.Lag));
        Assert.Null(partitions[2].TimeLag);
    }

    [Theory]
    [InlineData("earliest", 2, 0, 0)]
    [InlineData("latest", 10, 10, 10)]
    [InlineData("offset", 5, 5, 5)]
    [InlineData("timestamp", 6, 6, 6)]
    [InlineData("late timestamp", 10, 10, 10)]
    [InlineData("forward", 7, 10, null)]
    [InlineData("back", 2, 5, null)]
    [InlineData("far back", 2, 0, null)]
    [InlineData("far forward", 10, 10, null)]
    public async Task ResetGroup_ToEachKindOfPlace_ComputesAndThenSetsIt(string kind, long first, long second, int? third)
    {
        await ProduceAsync();
        _partitions[0].LogStart = 2;
        Commit("g", "t", 0, 4);
        Commit("g", "t", 1, 8);
        var options = new ResetGroupOptions
        {
            Topic = "t",
            To = kind switch
            {
                "earliest" => StartPosition.Earliest,
                "latest" => StartPosition.Latest,
                "offset" => StartPosition.AtOffset(5),
                "timestamp" => StartPosition.AtTimestamp(Time(6)),
                "late timestamp" => StartPosition.AtTimestamp(Time(60)),
                _ => null,
            },
            ShiftBy = kind switch
            {
                "forward" => 3,
                "back" => -3,
                "far back" => long.MinValue,
                "far forward" => long.MaxValue,
                _ => null,
            },
        };
        long[] expected = third is { } last ? [first, second, last] : [first, second];

        var planned = await _client.Admin.ResetGroupAsync("g", options with { DryRun = true }, Cancel);
        Assert.False(planned.IsDone);
        Assert.Equal(expected, planned.Changes.Select(change => change.To.Value));
        Assert.Equal([4L, 8], OffsetsOf("g"));

        var made = await _client.Admin.ResetGroupAsync("g", options, Cancel);
        Assert.True(made.IsDone);
        Assert.Equal(planned.Changes, made.Changes);
        Assert.Equal(new GroupOffsetChange(new("t", 0), new Offset(4), new Offset(first)), made.Changes[0]);
        Assert.Equal(expected, OffsetsOf("g"));
    }

    [Fact]
    public async Task ResetGroup_AllTopics_LeavesOutThoseThatAreGone()
    {
        await ProduceAsync();
        _cluster.AddTopic("u");
        Commit("g", "t", 1, 4);
        Commit("g", "u", 0, 0);
        Commit("g", "gone", 0, 4);
        var changes = await _client.Admin.ResetGroupAsync("g", new() { To = StartPosition.Latest }, Cancel);
        Assert.Equal(["t/0 10", "t/1 10", "t/2 10", "u/0 0"], changes.Changes.Select(change =>
            $"{change.Partition} {change.To}"));
    }

    [Fact]
    public async Task ResetGroup_ShiftOfANamedPartitionWithoutAnOffset_ChangesNothing()
    {
        await ProduceAsync();
        Commit("g", "t", 0, 4);
        var options = new ResetGroupOptions { Topic = "t", Partitions = [0, 1], ShiftBy = 1 };
        var error = await Assert.ThrowsAsync<ClusterLogException>(() =>
            _client.Admin.ResetGroupAsync("g", options, Cancel));
        Assert.Contains("no committed offset to shift in t/1", error.Message, StringComparison.Ordinal);
        Assert.Equal([4L], OffsetsOf("g"));
    }

    [Fact]
    public async Task ResetGroup_NewGroup_IsMadeIfThatIsAskedFor()
    {
        await ProduceAsync();
        var options = new ResetGroupOptions { Topic = "t", Partitions = [1], To = StartPosition.Latest, Create = true };
        Assert.Equal([new(new("t", 1), null, new Offset(10))], (await _client.Admin.ResetGroupAsync("new", options, Cancel)).Changes);
        Assert.Equal([10L], OffsetsOf("new"));
    }

    [Fact]
    public async Task ResetGroup_PartitionWithoutLeader_WaitsForItAndSetsAll()
    {
        await ProduceAsync();
        Commit("g", "t", 0, 4);
        _cluster.MoveLeader(_partitions[2], 0);
        var asked = _cluster.MetadataRequests;
        var resetting = _client.Admin.ResetGroupAsync("g", new() { Topic = "t", To = StartPosition.Latest }, Cancel);
        await _cluster.WaitUntilAsync(() => _cluster.MetadataRequests >= asked + 3);
        Assert.Equal([4L], OffsetsOf("g"));
        _cluster.MoveLeader(_partitions[2], 1);
        Assert.Equal(3, (await resetting).Changes.Count);
        Assert.Equal([10L, 10, 10], OffsetsOf("g"));
    }

    [Fact]
    public async Task ResetGroup_EmptyPartition_NamesItsOnlyOffset()
    {
        await ProduceAsync();
        _partitions[0].LogStart = 10;
        Commit("g", "t", 0, 10);
        var options = new ResetGroupOptions { Topic = "t", Partitions = [0], To = StartPosition.AtOffset(0) };
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => _client.Admin.ResetGroupAsync("g", options, Cancel));
        Assert.Equal("t/0 is empty, so its only valid offset is 10, not 0.", error.Message);
    }

    [Theory]
    [InlineData("g", "t", null, 11, ErrorCode.OffsetOutOfRange, "t/0 has offsets 2 to 10, not 11; t/1 has")]
    [InlineData("g", "t", 0, 1, ErrorCode.OffsetOutOfRange, "t/0 has offsets 2 to 10, not 1.")]
    [InlineData("g", "t", 3, 5, ErrorCode.UnknownPartition, "Topic 't' has no partition 3; its partitions are 0 to 2.")]
    [InlineData("g", "nope", null, 5, ErrorCode.UnknownTopic, "'nope'")]
    [InlineData("nope", "t", null, 5, ErrorCode.UnknownGroup, "")]
    [InlineData("used", "t", null, 5, ErrorCode.GroupNotEmpty, "Offsets of group 'used' cannot be set")]
    public async Task ResetGroup_ThatCannotBeDone_SaysWhyAndSetsNothing(
        string group, string topic, int? partition, long offset, ErrorCode code, string message)
    {
        await ProduceAsync();
        _partitions[0].LogStart = 2;
        Commit("g", "t", 0, 4);
        Commit("used", "t", 0, 4);
        _cluster.FindGroup("used").Stranger = Member;
        var options = new ResetGroupOptions
        {
            Topic = topic,
            Partitions = partition is { } one ? [one] : null,
            To = StartPosition.AtOffset(offset),
        };
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => _client.Admin.ResetGroupAsync(group, options, Cancel));
        Assert.Equal(code, error.Code);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        Assert.Equal([4L], OffsetsOf("g"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SetGroupOffsets_NewGroup_MakesItOnce(bool isAnswerLost)
    {
        await ProduceAsync();
        GroupPosition[] positions =
        [
            new(new("t", 2), StartPosition.AtOffset(10), "note"),
            new(new("t", 0), StartPosition.AtTimestamp(Time(3))),
            new(new("t", 1), StartPosition.AtTimestamp(Time(8))),
        ];
        var planned = await _client.Admin.SetGroupOffsetsAsync("new", positions, dryRun: true, Cancel);
        Assert.Equal(
            [new(new("t", 0), null, new Offset(3)), new(new("t", 1), null, new Offset(8)), new(new("t", 2), null, new Offset(10))],
            planned.Changes);
        Assert.Empty(_cluster.Groups);

        LoseAnswer(ApiKey.CommitOffsets, isAnswerLost);
        Assert.True((await _client.Admin.SetGroupOffsetsAsync("new", positions, cancellationToken: Cancel)).IsDone);
        Assert.Equal([3L, 8, 10], OffsetsOf("new"));
        Assert.Equal("note", _cluster.FindGroup("new").Describe().Offsets[2].Metadata);
    }

    [Fact]
    public async Task SetGroupOffsets_BeyondThePartition_FailsAndSetsNothing()
    {
        GroupPosition[] offsets = [new(new("t", 0), StartPosition.Earliest), new(new("t", 1), StartPosition.AtOffset(1))];
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => _client.Admin.SetGroupOffsetsAsync("new", offsets, cancellationToken: Cancel));
        Assert.Equal(ErrorCode.OffsetOutOfRange, error.Code);
        Assert.Empty(_cluster.Groups);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task DeleteGroup_AnswerLost_SucceedsOnce(bool isAnswerLost)
    {
        Commit("g", "t", 0, 0);
        LoseAnswer(ApiKey.DeleteGroup, isAnswerLost);
        await _client.Admin.DeleteGroupAsync("g", Cancel);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => _client.Admin.DeleteGroupAsync("g", Cancel));
        Assert.Equal(ErrorCode.UnknownGroup, error.Code);
    }

    private static DateTimeOffset Time(int second) => DateTimeOffset.FromUnixTimeSeconds(1_700_000_000 + second);

    private IEnumerable<long> OffsetsOf(string group) => _cluster.FindGroup(group).Describe().Offsets.Select(offset => offset.Offset);

    private void Commit(string group, string topic, int partition, long offset) =>
        _cluster.FindGroup(group).SetOffsets([new OffsetToCommit(topic, partition, 0, offset, "")]);

    private void LoseAnswer(ApiKey api, bool isLost)
    {
        if (isLost)
        {
            _cluster.GroupFaults.Enqueue(new GroupFault(api, Applies: true));
        }
    }

    private async Task ProduceAsync()
    {
        await using var producer = _client.CreateProducer();
        foreach (var i in Enumerable.Range(0, _partitions.Length * RecordCount))
        {
            var record = Text.Record($"{i}", partition: i % _partitions.Length) with { Timestamp = Time(i / _partitions.Length) };
            await producer.EnqueueAsync(record, static _ => { }, Cancel);
        }

        await producer.FlushAsync(Cancel);
    }
}
