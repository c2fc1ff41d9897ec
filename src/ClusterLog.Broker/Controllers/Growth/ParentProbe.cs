using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Carries <see cref="ParentQuestion"/>s to the parents' leaders, and answers them. Thread safe.</summary>
internal sealed class ParentProbe(IShards shards, IMetadataGroup metadata, LeaderPaths paths, TimeProvider time)
{
    public static readonly PeerCall<ParentQuestions, ParentAnswers> Call = new(113);
    public static readonly PeerCall<HeldKeyQuestions, HeldKeyAnswers> KeysCall = new(119);

    private const int QuestionsPerRequest = 100;

    /// <summary>A full list has 144 KiB.</summary>
    private const int KeyListsPerResponse = 16;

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

    /// <summary>Asks about subscriptions. An older broker only knows whether all records are finished.</summary>
    /// <param name="sorts">Whether the leaders may read their logs for it, as they do for a worker.</param>
    public async Task<HeldKeys[]> AskKeysAsync(IReadOnlyList<ParentQuestion> questions, TimeSpan pause, bool sorts)
    {
        if (metadata.Snapshot.FeatureLevel < FeatureLevel.ExactGrowth)
        {
            return Array.ConvertAll(await AskAsync(questions, pause), static answer => new HeldKeys(answer.State, []));
        }

        await Task.Delay(pause, time);
        return await paths.For(KeysCall, AnswerKeysAsync, Timeout).AskEachAsync(
            questions,
            question => Find(question)?.Group ?? GroupId.Metadata,
            led => led.Chunk(KeyListsPerResponse).Select(some => (new HeldKeyQuestions(some, sorts), some.Length)),
            static response => response.Answers,
            new HeldKeys(ParentState.Unknown, []),
            CancellationToken.None);
    }

    public async Task<HeldKeyAnswers> AnswerKeysAsync(HeldKeyQuestions request) =>
        new(await Task.WhenAll(request.Questions.Select(question => FindKeysAsync(question, request.Sorts))));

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

    private async Task<HeldKeys> FindKeysAsync(ParentQuestion question, bool sorts)
    {
        var state = (await AnswerAsync(question)).State;
        var isAnswered = state == ParentState.Unknown || (state == ParentState.Finished && question.Keys is null);
        if (isAnswered || Find(question) is not { Group: var group })
        {
            return new(state, []);
        }

        return await shards.AskAsync(group, shard =>
        {
            if (shard.Find(group) is not { IsReadyToServe: true, Machine: Partition partition }
                || partition.Address.FindSubscription(question.Subscription) is not { } subscription)
            {
                return new HeldKeys(ParentState.Unknown, []);
            }

            return question.Keys is { } keys
                ? partition.Queues.FindBusyKeys(subscription, keys)
                : partition.Queues.FindHeldKeys(subscription, question.SplitOffset, sorts);
        });
    }

    private PartitionInfo? Find(ParentQuestion question) =>
        metadata.Snapshot.FindPartition(question.Topic, question.Parent);
}

[WireRecord]
internal sealed partial record ParentQuestions(IReadOnlyList<ParentQuestion> Questions) : IPeerMessage<ParentQuestions>;

/// <param name="Sorts">See <see cref="ParentProbe.AskKeysAsync"/>.</param>
[WireRecord]
internal sealed partial record HeldKeyQuestions(IReadOnlyList<ParentQuestion> Questions, bool Sorts)
    : IPeerMessage<HeldKeyQuestions>;

[WireRecord]
internal sealed partial record HeldKeyAnswers(IReadOnlyList<HeldKeys> Answers) : IPeerMessage<HeldKeyAnswers>;

/// <summary>A <see cref="ParentState"/> for each question.</summary>
[WireRecord]
internal sealed partial record ParentAnswers(IReadOnlyList<int> States) : IPeerMessage<ParentAnswers>
{
    public ParentAnswer[] ToAnswers() => [.. States.Select(static state => new ParentAnswer((ParentState)state))];
}
