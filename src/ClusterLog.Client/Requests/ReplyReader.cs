using System.Collections.Concurrent;
using System.Diagnostics;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Requests;

/// <summary>
/// Reads one partition of a topic from its end on, and gives each reply to the request that waits for it. What else there is, and what
/// comes twice, is for nobody here. Runs until the client is disposed, or the partition cannot be read any more. Thread safe.
/// </summary>
internal sealed class ReplyReader : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource<ConsumedRecord>> _expected = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource<TopicPartition> _partition = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _ended = new();
    private readonly ClusterAccess _access;
    private readonly string _topic;

    public ReplyReader(ClusterAccess access, string topic)
    {
        (_access, _topic) = (access, topic);
        Completion = Task.Run(RunAsync);
    }

    /// <summary>The partition, once no reply is missed that comes there. Never, if the reader ends before.</summary>
    public Task<TopicPartition> Partition => _partition.Task;

    /// <summary>Cancelled when nothing is read any more.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Fails with what has ended the reader.</summary>
    public Task Completion { get; }

    /// <summary>The first reply to a request that is yet to be sent. To be forgotten when nobody waits any more.</summary>
    public Task<ConsumedRecord> Expect(string correlation)
    {
        var reply = new TaskCompletionSource<ConsumedRecord>(TaskCreationOptions.RunContinuationsAsynchronously);
        _expected[correlation] = reply;
        return reply.Task;
    }

    public void Forget(string correlation) => _expected.TryRemove(correlation, out _);

    /// <summary>Waits until the reader has ended, as it does when the access to the cluster has.</summary>
    public async ValueTask DisposeAsync() => await Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task RunAsync()
    {
        // Whoever sent the first request has not caused what is read for all others.
        Activity.Current = null;
        try
        {
            await ProcessAsync().ConfigureAwait(false);
        }
        finally
        {
            await _ended.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task ProcessAsync()
    {
        var (topicId, partition, end) = await _access.RetryAsync(FindEndAsync, CancellationToken.None).ConfigureAwait(false);
        _partition.SetResult(new TopicPartition(_topic, partition));
        var options = new ConsumeOptions
        {
            Topic = _topic,
            TopicId = topicId,
            Partitions = [partition],
            FromOffsets = new Dictionary<int, Offset> { [partition] = end },

            // Retention has deleted replies, and nobody waits for those. Others may be there already.
            WhenOutOfRange = OffsetResetPolicy.Earliest,
        };
        await foreach (var record in new TopicStream(_access, options).ReadAsync(CancellationToken.None).ConfigureAwait(false))
        {
            if (record.GetHeader(ReplyAddress.CorrelationHeader) is { } correlation && _expected.TryRemove(correlation, out var reply))
            {
                reply.SetResult(record);
            }
        }
    }

    /// <summary>Of any partition: where one has no leader, another attempt may take another.</summary>
    private async Task<(Guid TopicId, int Partition, Offset End)> FindEndAsync(CancellationToken cancellationToken)
    {
        if (_topic == Inbox.Topic)
        {
            await Inbox.EnsureAsync(_access, cancellationToken).ConfigureAwait(false);
        }

        var topic = await _access.Metadata.GetCurrentTopicAsync(_topic, cancellationToken).ConfigureAwait(false);
        var partition = _access.Backoff.Choose(topic.Partitions.Count);
        var found = await new OffsetLookup(_access).FindAsync(_topic, [partition], OffsetLookup.Latest, cancellationToken)
            .ConfigureAwait(false);
        return (topic.TopicId, partition, new Offset(found[partition].Offset));
    }
}
