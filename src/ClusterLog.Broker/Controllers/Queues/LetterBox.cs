using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Appends dead letters to partitions that this broker leads, its own and those of its peers. Safe to use from any thread.</summary>
/// <param name="shards">The way to the partitions.</param>
/// <param name="metadata">Gives the newest metadata.</param>
/// <param name="refuse">Why the log of a group takes nothing more; null where it does.</param>
/// <param name="frameBytesMax">The maximum size of a client's frame.</param>
/// <param name="time">The broker's clock.</param>
internal sealed class LetterBox(
    IShards shards,
    Func<MetadataSnapshot> metadata,
    Func<PartitionInfo, BrokerException?> refuse,
    int frameBytesMax,
    TimeProvider time)
{
    /// <summary>The maximum size of a letter's batch. Record size limits do not apply: the record has already been accepted.</summary>
    public int BytesMax => frameBytesMax - ProtocolLimits.ProduceOverheadBytesMax;

    /// <summary>Null gives each batch an array of its own.</summary>
    public PayloadMemory? Payloads { get; init; }

    /// <summary>Called after a letter is committed.</summary>
    public Action<PartitionInfo>? OnAppended { get; set; }

    /// <summary>As <see cref="BytesMax"/>, with room for a large record, even if its topic takes no more.</summary>
    public int BytesMaxFor(PartitionInfo source, long storedBytes) =>
        (source.Config.AllowsLargeRecords || storedBytes + DeadLetter.HeaderBytesMax > BytesMax)
        && metadata().FeatureLevel >= FeatureLevel.Compatibility
            ? Math.Max(BytesMax, ProtocolLimits.LargeFrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax)
            : BytesMax;

    /// <summary>Appends a batch, and waits for its commit.</summary>
    /// <param name="group">The partition's.</param>
    /// <param name="batch">One batch, which is copied before the call returns.</param>
    /// <param name="holdsLetters">Whether it has a <see cref="LetterSequence"/>.</param>
    /// <returns>As for a <see cref="LetterQuestion"/>.</returns>
    public async Task<LetterResponse> AppendAsync(GroupId group, ReadOnlySequence<byte> batch, bool holdsLetters)
    {
        if (!metadata().ByGroup.TryGetValue(group, out var partition))
        {
            return new(
                ErrorCode.UnknownPartition, "The dead-letter partition does not exist in this broker's metadata.");
        }

        if (refuse(partition) is { } refusal)
        {
            return new(refusal.Code, refusal.Message);
        }

        var letter = Payloads?.Rent((int)batch.Length) ?? new byte[batch.Length];
        batch.CopyTo(letter.Span);
        var validation = RecordBatchValidator.Validate(letter.Span, recordBytesMax: int.MaxValue);
        if (!validation.IsValid || !RecordBatchHeader.TryRead(letter.Span, out var header))
        {
            PayloadSlice.Discard(letter);
            return new(validation.Error, $"{partition}: {validation.Message}");
        }

        var reply = new LetterReply();
        var work = new ProduceWork(partition, letter, header, Acks.All, reply)
        {
            DeadlineMilliseconds = time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            IsFromBroker = true,
            HoldsLetters = holdsLetters,
        };
        work.PrepareAppendTime(Payloads, bytesMax: int.MaxValue);
        shards.PostOrAbandon(group, work);
        var answer = await reply.Answer;
        if (answer.Error == ErrorCode.None)
        {
            OnAppended?.Invoke(partition);
        }

        var nextLetter = holdsLetters && answer.Error == ErrorCode.ProducerFenced
            ? await shards.AskAsync(group, shard => FindLastLetter(shard, group, header.ProducerId)) + 1
            : 0;
        return new(answer.Error, answer.Message, nextLetter);
    }

    /// <summary>Does so for a peer.</summary>
    public Task<LetterResponse> AnswerAsync(LetterRequest request) =>
        AppendAsync(request.Group, request.Batch, request.HoldsLetters);

    private static long FindLastLetter(Shard shard, GroupId group, long producerId) =>
        LetterSequence.LastOf((shard.Find(group)?.Machine as Partition)?.Producers.Find(producerId));

    private sealed class LetterReply : IProduceReply
    {
        private readonly TaskCompletionSource<(ErrorCode, string)> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<(ErrorCode Error, string Message)> Answer => _answer.Task;

        public void Succeed(long baseOffset, bool isDuplicate) => _answer.TrySetResult((ErrorCode.None, string.Empty));

        public void Fail(ErrorCode code, string message) => _answer.TrySetResult((code, message));
    }
}
