using System.Threading.Channels;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Log messages name partitions, and keep the Raft group id as a structured property.</summary>
public sealed class PartitionNameTests : IDisposable
{
    private readonly EventRecorder _log = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Log_FromElectionToDeletion_NamesThePartition()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.StopBrokerAsync(1);
        cluster.Loggers = _log;
        await cluster.StartBrokerAsync(1, Cancelled);
        Assert.Matches(
            @"^The leader of the metadata log in term \d+ is (not known|broker 1); this replica is [a-z ]+$",
            await _log.NextAsync(5002, GroupId.Metadata));

        await cluster.WaitUntilReadyAsync(Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("orders", 1, replicas: 1, cancellationToken: Cancelled);
        var group = cluster[1].Metadata.Snapshot.Topics["orders"].Partitions[0].Group;
        Assert.StartsWith("The leader of orders/0 in term ", await _log.NextAsync(5002, group));

        await client.Admin.DeleteTopicAsync("orders", cancellationToken: Cancelled);
        Assert.Equal("Removing the replica of orders/0: its topic was deleted", await _log.NextAsync(5105, group));
        Assert.Equal("Deleted the segments of orders/0", await _log.NextAsync(3102, group));
    }

    [Theory]
    [InlineData("orders", false, "orders/2")]
    [InlineData(InternalTopics.Audit, true, "__audit/2")]
    [InlineData(InternalTopics.Groups, true, "__groups/2")]
    [InlineData(InternalTopics.Transactions, true, "__transactions/2")]
    public async Task Of_BeforeTheMetadataIsRead_NamesTheDirectoryAndExplainsItLater(
        string topic, bool isInternal, string name)
    {
        var (names, group) = (new PartitionNames(), new GroupId(7));
        var partition = new PartitionInfo(topic, 2, group, LogIndex.Zero, [], []) { IsInternal = isInternal };
        var empty = MetadataSnapshot.Empty;
        Assert.Equal("the partition in segments/7", names.Of(group));

        names.OnSnapshot(empty, _log);
        names.OnSnapshot(empty with { ByGroup = empty.ByGroup.Add(group, partition), NextGroupId = new(8) }, _log);

        Assert.Equal(name, names.Of(group));
        Assert.Equal($"The partition in segments/7, mentioned earlier, is {name}", await _log.NextAsync(4505, group));
    }

    public void Dispose() => _log.Dispose();

    private sealed class EventRecorder : ILoggerFactory, ILogger
    {
        private readonly Channel<(int Id, object? Group, string Text)> _events =
            Channel.CreateUnbounded<(int, object?, string)>();

        /// <summary>Skips to the next event with this id and Group property, and returns its message.</summary>
        public ValueTask<string> NextAsync(int id, GroupId group) => _events.Reader.ReadAllAsync(Cancelled)
            .Where(one => one.Id == id && group.Equals(one.Group))
            .Select(static one => one.Text)
            .FirstAsync(Cancelled);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            var properties = state as IEnumerable<KeyValuePair<string, object?>> ?? [];
            var group = properties.FirstOrDefault(static property => property.Key == "Group").Value;
            _events.Writer.TryWrite((eventId.Id, group, formatter(state, exception)));
        }

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose() => _events.Writer.TryComplete();
    }
}
