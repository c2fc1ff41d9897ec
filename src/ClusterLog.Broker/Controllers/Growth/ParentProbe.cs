using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Carries <see cref="ParentQuestion"/>s to the parents' leaders, and answers them. Thread safe.</summary>
internal sealed class ParentProbe(IShards shards, IMetadataGroup metadata, LeaderPaths paths, TimeProvider time)
{
    public static readonly PeerCall<ParentQuestions, ParentAnswers> Call = new(113);

    private const int QuestionsPerRequest = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public async Task<ParentAnswer[]> AskAsync(IReadOnlyList<ParentQuestion> questions, TimeSpan pause)
    {
        await Task.Delay(pause, time);
        return await paths.For(Call, AnswerAsync, Timeout).AskEachAsync(
            questions,
            question => Find(question)?.Group ?? GroupId.Metadata,
            static led => led.Chunk(QuestionsPerRequest).Select(some => (new ParentQuestions(some), some.Length)),
            static response => response.ToAnswers(),
            ParentAnswer.Unknown,
            CancellationToken.None);
    }

    public async Task<ParentAnswers> AnswerAsync(ParentQuestions request)
    {
        var answers = await Task.WhenAll(request.Questions.Select(AnswerAsync));
        return new(Array.ConvertAll(answers, static answer => (int)answer.State));
    }

    /// <summary>On the shard of a leader that serves.</summary>
    private static ParentState Judge(Partition parent, ParentQuestion question)
    {
        // A failover can lose the end of the parent, so that it never reaches the split offset.
        var config = parent.Address.Config;
        var isBeingCopied = config.IsMirror || config.IsRestoring;
        var end = isBeingCopied ? question.SplitOffset : Math.Min(question.SplitOffset, parent.Replica.Log.NextOffset);
        if (parent.StableOffset < end)
        {
            return ParentState.Unfinished;
        }

        var position = Math.Max(question.Committed, parent.FirstOffset);
        if (question.Subscription != LogIndex.Zero)
        {
            if (parent.Address.FindSubscription(question.Subscription) is not { } subscription)
            {
                return ParentState.Unknown;
            }

            position = Math.Max(parent.Queues.QueueOf(subscription).LowWatermark, parent.FirstWorkOffset);
        }

        // Readers need not commit past transaction markers and aborted records.
        var hasRecords = position < end && parent.Records.Count(position, end) > 0;
        return hasRecords ? ParentState.Unfinished : ParentState.Finished;
    }

    private async Task<ParentAnswer> AnswerAsync(ParentQuestion question)
    {
        // A deposed leader may lack records below the split, or a seek.
        if (Find(question) is not { Group: var group }
            || !await ReplicaRead.TryCatchUpAsync(shards, group, time, (long)Timeout.TotalMilliseconds))
        {
            return ParentAnswer.Unknown;
        }

        return await shards.AskAsync(group, shard =>
            shard.Find(group) is { IsReadyToServe: true, Machine: Partition parent }
                ? new(Judge(parent, question))
                : ParentAnswer.Unknown);
    }

    private PartitionInfo? Find(ParentQuestion question) =>
        metadata.Snapshot.FindPartition(question.Topic, question.Parent);
}

[WireRecord]
internal sealed partial record ParentQuestions(IReadOnlyList<ParentQuestion> Questions) : IPeerMessage<ParentQuestions>;

/// <summary>A <see cref="ParentState"/> for each question.</summary>
[WireRecord]
internal sealed partial record ParentAnswers(IReadOnlyList<int> States) : IPeerMessage<ParentAnswers>
{
    public ParentAnswer[] ToAnswers() => [.. States.Select(static state => new ParentAnswer((ParentState)state))];
}
