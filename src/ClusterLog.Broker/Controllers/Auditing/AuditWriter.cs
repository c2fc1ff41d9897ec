using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Auditing;

/// <summary>Appends a batch to a partition, on whichever broker leads it.</summary>
internal delegate Task<(ErrorCode Error, string Message)> BatchAppender(GroupId group, Memory<byte> batch, CancellationToken cancellationToken);

/// <summary>Creates the audit topic and moves buffered events to it. A batch is retried until it is stored, and is stored once.</summary>
internal sealed class AuditWriter(
    AuditOptions options,
    IReadOnlyList<AuditBuffer> buffers,
    IMetadataGroup metadata,
    MetadataService service,
    BatchAppender append,
    TimeProvider time,
    ILogger logger) : IAsyncDisposable
{
    /// <summary>With one more event, a batch still fits the smallest frame limit.</summary>
    private const int BatchBytes = 32 << 10;

    private const int BatchesPerRoundMax = 32;
    private const int FailedRoundsToWarn = 3;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly Memory<byte>[] _unconfirmed = new Memory<byte>[buffers.Count];
    private Rounds? _rounds;
    private long? _producer;
    private int _epoch;
    private int _failedRounds;

    private bool HasEvents => buffers.Any(static buffer => !buffer.IsEmpty) || _unconfirmed.Any(static batch => !batch.IsEmpty);

    public void Start()
    {
        _rounds = new(Window, time, FlushAsync, exception => logger.AuditDelayed(exception.Message));
        _rounds.Start();
    }

    /// <summary>Tries briefly to write what is buffered.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_rounds is not null)
        {
            await _rounds.DisposeAsync();
            _failedRounds = Math.Max(_failedRounds, FailedRoundsToWarn - 1);
            var started = time.GetTimestamp();
            await FlushAsync(CancellationToken.None);

            // Leadership has just been handed over, so the first attempt may go to the wrong broker.
            while (HasEvents && time.GetElapsedTime(started) < WriteTimeout)
            {
                await Task.Delay(RetryPause, time);
                await FlushAsync(CancellationToken.None);
            }
        }
    }

    private async Task FlushAsync(CancellationToken cancellationToken)
    {
        foreach (var buffer in buffers)
        {
            buffer.EndWindow();
        }

        if (!options.Enabled || !metadata.HasCaughtUp || !(HasEvents || metadata.IsLeader))
        {
            return;
        }

        using var timeout = new CancellationTokenSource(WriteTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var topic = await PrepareTopicAsync(either.Token);
            _producer ??= service.NextProducerId().Value;
            await Task.WhenAll(buffers.Select(buffer => WriteAsync(buffer, topic.Partitions[(int)buffer.Category].Group, either.Token)));
            _failedRounds = 0;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The next round tries again. One warning covers an outage, and an election needs none.
            if (HasEvents && ++_failedRounds == FailedRoundsToWarn)
            {
                logger.AuditDelayed(timeout.IsCancellationRequested ? "the write timed out" : exception.Message);
            }
        }
    }

    private async Task<TopicInfo> PrepareTopicAsync(CancellationToken cancellationToken)
    {
        var topic = metadata.Snapshot.Topics.GetValueOrDefault(InternalTopics.Audit) is { IsInternal: true } existing
            ? existing
            : await service.MakeInternalTopicAsync(InternalTopics.Audit, buffers.Count, WriteTimeout, cancellationToken);
        var retention = new TopicConfigChange()
            .With(TopicDescriptors.RetentionTime, (long)options.Retention.TotalMilliseconds)
            .With(TopicDescriptors.RetentionBytes, options.RetentionBytes);
        if (metadata.IsLeader && retention.ApplyTo(topic.Config) != topic.Config)
        {
            await service.AlterTopicAsync(topic.Name, retention, WriteTimeout, cancellationToken);
        }

        return topic;
    }

    private async Task WriteAsync(AuditBuffer buffer, GroupId group, CancellationToken cancellationToken)
    {
        var index = (int)buffer.Category;
        for (var i = 0; i < BatchesPerRoundMax && !(buffer.IsEmpty && _unconfirmed[index].IsEmpty); i++)
        {
            if (_unconfirmed[index].IsEmpty)
            {
                _unconfirmed[index] = TakeBatch(buffer);
            }

            // The partition takes ownership of the memory, so each attempt gets a copy.
            var (error, message) = await append(group, _unconfirmed[index].ToArray(), cancellationToken);
            _unconfirmed[index] = error == ErrorCode.None ? Memory<byte>.Empty : throw new BrokerException(error, message);
        }
    }

    private byte[] TakeBatch(AuditBuffer buffer)
    {
        using var builder = new RecordBatchBuilder();
        while (builder.SizeBytes < BatchBytes && buffer.TryTake(out var record))
        {
            builder.Append(record.Timestamp, null, record.Json, []);
        }

        // An epoch per batch stays valid even if the partition has forgotten this producer.
        return builder.Build(_producer!.Value, Interlocked.Increment(ref _epoch), baseSequence: 0).ToArray();
    }
}
