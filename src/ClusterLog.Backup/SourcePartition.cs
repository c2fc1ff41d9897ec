using System.Buffers;
using ClusterLog.Client;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Backup;

/// <summary>A partition or coordinator that is being backed up. Calls follow its leader, and are retried until the request timeout.</summary>
internal sealed class SourcePartition(ClusterAccess access, ExportedTopic topic, int number, long holdId)
{
    private readonly CoordinatorClient _leader = new(access, topic.Name);

    public ExportedTopic Topic { get; set; } = topic;

    public int Number => number;

    /// <summary>Its topic was deleted. Further steps return nothing.</summary>
    public bool IsDeleted { get; private set; }

    public bool IsHeld { get; private set; }

    /// <summary>The result of the latest <see cref="ExportStep.Progress"/>.</summary>
    public ExportPartitionResponse Progress { get; private set; } = null!;

    /// <summary>The result of the latest <see cref="ExportStep.End"/>.</summary>
    public ExportPartitionResponse End { get; private set; } = null!;

    /// <summary>Returns the step's position.</summary>
    public async Task<long> RunAsync(ExportStep step, CancellationToken cancellationToken)
    {
        IsHeld = step == ExportStep.Hold || (IsHeld && step != ExportStep.Release);
        if (await CallAsync(step, cancellationToken) is not { } response)
        {
            return 0;
        }

        Progress = step == ExportStep.Progress ? response : Progress;
        End = step == ExportStep.End ? response : End;
        return response.Position;
    }

    /// <summary>Forgets the queue state, so that a restore delivers all records of this partition again.</summary>
    public void DiscardQueueState() => Progress = Progress with { State = ReadOnlySequence<byte>.Empty };

    /// <summary>Reads at least the batch that has an offset.</summary>
    public Task<IReadOnlyList<ReadOnlySequence<byte>>> ReadAsync(long offset, int bytesMax, CancellationToken cancellationToken) => access.RetryAsync(
        async token =>
        {
            var read = (await _leader.CallAsync<ExportRecordsRequest, FetchResponse>(new(Topic.Name, number, Topic.Id, offset, bytesMax), token)).Partitions[0];
            if (read.Batches.Count > 0)
            {
                return read.Batches;
            }

            // This finds the new leader, or that the topic or the hold is gone.
            await CallAsync(ExportStep.Renew, token);
            var code = read.Error == ErrorCode.None ? ErrorCode.LeaderNotAvailable : read.Error;

            // If the topic still exists, the read went to a broker that does not know it yet.
            var isUnknown = code is ErrorCode.UnknownTopic or ErrorCode.UnknownPartition or ErrorCode.TopicIdMismatch;
            throw new ClusterLogException(code, $"Offset {offset} of {Topic.Name}/{number} cannot be read: {ErrorCodes.Describe(code)}.")
            {
                IsTransient = !IsDeleted && (isUnknown || ErrorCodes.IsTransient(code)),
            };
        },
        cancellationToken);

    private async Task<ExportPartitionResponse?> CallAsync(ExportStep step, CancellationToken cancellationToken)
    {
        try
        {
            return IsDeleted ? null : await _leader.CallAsync<ExportPartitionRequest, ExportPartitionResponse>(new(Topic.Name, number, Topic.Id, step, holdId), cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownTopic or ErrorCode.TopicIdMismatch)
        {
            IsDeleted = true;
            return null;
        }
    }
}
