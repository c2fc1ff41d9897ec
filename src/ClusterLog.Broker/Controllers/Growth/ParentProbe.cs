using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Carries <see cref="ParentQuestion"/>s to the parents' leaders, and answers them. Thread safe.</summary>
internal sealed class ParentProbe(
    IShards shards, IMetadataGroup metadata, LeaderPaths paths, RemainingRecords remaining, TimeProvider time)
{
    public static readonly PeerCall<ParentQuestions, ParentAnswers> Call = new(113);

    private const int QuestionsPerRequest = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public StartLookups Lookups { get; } = new(time);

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
        return new(Array.ConvertAll(answers, static answer => (int)answer.State))
        {
            Ends = Array.ConvertAll(answers, static answer => answer.End),
        };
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
        if (!hasRecords)
        {
            return ParentState.Finished;
        }

        return question.Committed < parent.FirstOffset ? ParentState.NotStarted : ParentState.Unfinished;
    }

    private async Task<ParentAnswer> AnswerAsync(ParentQuestion question)
    {
        // A deposed leader may lack records below the split, or a seek.
        if (Find(question) is not { Group: var group } partition
            || !await ReplicaRead.TryCatchUpAsync(shards, group, time, (long)Timeout.TotalMilliseconds))
        {
            return ParentAnswer.Unknown;
        }

        var answer = await shards.AskAsync(group, shard =>
            shard.Find(group) is { IsReadyToServe: true, Machine: Partition parent }
                ? new(Judge(parent, question), LatestOffsetWork.EndOf(parent, isUncommitted: false))
                : ParentAnswer.Unknown);
        if (answer.State == ParentState.NotStarted && Lookups.StartsAtEnd(group, question.Member, question.AssignedMs))
        {
            return answer with { State = ParentState.Skipped };
        }

        var isCompacted = answer.State is ParentState.Unfinished or ParentState.NotStarted
            && partition.Config.MayHaveCompacted
            && question.Subscription == LogIndex.Zero
            && await remaining.AreGoneAsync(partition, Math.Max(0, question.Committed), question.SplitOffset);
        return isCompacted ? answer with { State = ParentState.Compacted } : answer;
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
    [WireOptional]
    public IReadOnlyList<long> Ends { get; init; } = [];

    public ParentAnswer[] ToAnswers() =>
        [.. States.Select((state, i) => new ParentAnswer((ParentState)state, i < Ends.Count ? Ends[i] : -1))];
}
