using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Transactions;

/// <summary>
/// Carries commands between a transaction's coordinator and its participants, on this broker or another. Thread safe.
/// <code>
/// to a participant  [12, group, command, follows?]    response [error, message]
/// to a coordinator  [107, group, command]             response [error, message, number]
/// </code>
/// </summary>
internal sealed class ParticipantLink(int broker, IShards shards, IPeerRequests peers, ILeaderLookup leaders, Func<MetadataSnapshot> metadata, TimeProvider time)
{
    public static readonly PeerCall<ParticipantRequest, LetterResponse> Call = new(12);
    public static readonly PeerCall<AddQuestion, AddAnswer> AddCall = new(107);

    private const int AttemptMs = 3_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(AttemptMs);

    private readonly LeaderPaths _paths = new(broker, leaders, peers);

    public RecentOpenings Openings { get; } = new(time);

    /// <summary>Tries once. UnknownPartition means that the participant is deleted.</summary>
    public async Task<TransactionResult> SendAsync(ParticipantRequest request, CancellationToken cancellationToken)
    {
        var group = request.Group;

        // Group ids are never reused, so outdated metadata cannot make a new partition look deleted.
        if (metadata() is var known && group.Value < known.NextGroupId.Value && !known.ByGroup.ContainsKey(group))
        {
            return new(ErrorCode.UnknownPartition, "A topic of the transaction was deleted.");
        }

        try
        {
            var call = _paths.For(Call, ApplyAsync, Timeout);
            var (error, message, _) = await call.AskAsync(group, request, cancellationToken);
            return new(error, message);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return new(
                ErrorCode.LeaderNotAvailable,
                $"The leader of {PartitionNames.Of(group, known)} did not respond: {error.Message}");
        }
    }

    public void AddHandlers(PeerRouter router) => router.Add(Call, ApplyAsync).Add(AddCall, LogAsync);

    /// <summary>Tries once to log participants at the coordinator's leader. Needs feature level 32.</summary>
    public async Task<AddAnswer> AddAsync(AddQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            var call = _paths.For(AddCall, LogAsync, Timeout);
            return await call.AskAsync(question.Coordinator, question, cancellationToken);
        }
        catch (PeerUnavailableException error)
        {
            return new(ErrorCode.LeaderNotAvailable, $"The coordinator did not respond: {error.Message}", 0);
        }
    }

    private async Task<AddAnswer> LogAsync(AddQuestion question)
    {
        var work = new TransactionWork<TransactionCommand>(question.Coordinator, question.Command);
        var result = await work.PostAsync(shards, time.GetMilliseconds() + AttemptMs);
        return new(result.Error, result.Message ?? string.Empty, result.State?.Active?.Number ?? 0);
    }

    private async Task<LetterResponse> ApplyAsync(ParticipantRequest request)
    {
        if (request.Command.IsWithdrawal)
        {
            // Before the entry, so that no later batch skips its Add.
            Openings.Remove(request.Group, request.Command.Producer);
        }

        // The second entry is proposed without waiting for the first, so one round trip commits both.
        var previous = request.Follows == 0
            ? Task.FromResult(default(TransactionResult))
            : ProposeAsync(request.Group, request.Command.CommitOfPrevious(request.Follows));
        var current = ProposeAsync(request.Group, request.Command);
        var results = await Task.WhenAll(previous, current);
        var failure = Array.Find(results, static result => result.Error != ErrorCode.None);
        if (request.Command.IsCommitted is not null)
        {
            Openings.Remove(request.Group, request.Command.Producer);
        }
        else if (request.Follows != 0 && failure.Error == ErrorCode.None)
        {
            Openings.Add(request.Group, request.Command.Producer);
        }

        return new(failure.Error, failure.Message ?? string.Empty);
    }

    private Task<TransactionResult> ProposeAsync(GroupId group, ParticipantCommand command) =>
        new TransactionWork<ParticipantCommand>(group, command).PostAsync(shards, time.GetMilliseconds() + AttemptMs);
}

/// <param name="Follows">See <see cref="ActiveTransaction.Follows"/>.</param>
[WireRecord]
internal sealed partial record ParticipantRequest(
    GroupId Group,
    [WireCodec(typeof(ParticipantRequest), Read = "ReadCommand", Write = "WriteCommand")] ParticipantCommand Command,
    [WireOptional] long Follows = 0)
    : IPeerMessage<ParticipantRequest>
{
    // As in the log, the command starts with its number.
    public static ParticipantCommand ReadCommand(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        reader.ReadInt32();
        return ParticipantCommand.ReadFields(ref reader, count - 1);
    }

    public static void WriteCommand(ref WireWriter writer, ParticipantCommand command) =>
        PartitionCommandCodec.Write(ref writer, command);
}
