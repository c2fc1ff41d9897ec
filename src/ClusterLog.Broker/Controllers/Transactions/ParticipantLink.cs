using System.Buffers;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Transactions;

/// <summary>
/// Carries commands between a transaction's coordinator and its participants, on this broker or another. Thread safe.
/// <code>
/// to a participant  [12, group, command]     response [error, message]
/// to a coordinator  [107, group, command]    response [error, message, number]
/// </code>
/// </summary>
internal sealed class ParticipantLink(int broker, IShards shards, IPeerRequests peers, ILeaderLookup leaders, Func<MetadataSnapshot> metadata, TimeProvider time)
{
    public const int Kind = 12;
    public const int AddKind = 107;

    private const int AttemptMs = 3_000;

    /// <summary>Tries once. UnknownPartition means that the participant is deleted.</summary>
    public async Task<TransactionResult> SendAsync(GroupId group, ParticipantCommand command, CancellationToken cancellationToken)
    {
        // Group ids are never reused, so outdated metadata cannot make a new partition look deleted.
        if (metadata() is var known && group.Value < known.NextGroupId.Value && !known.ByGroup.ContainsKey(group))
        {
            return new(ErrorCode.UnknownPartition, "A topic of the transaction was deleted.");
        }

        try
        {
            var leader = leaders.LeaderOf(group).Leader;
            if (leader.IsNone || leader.Value == broker)
            {
                return await ApplyAsync(group, command).WaitAsync(cancellationToken);
            }

            var response = await peers.RequestAsync(leader, Encode(group, command), TimeSpan.FromMilliseconds(AttemptMs), cancellationToken);
            var (error, message) = LetterQuestion.DecodeResponse(response);
            return new(error, message);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return new(
                ErrorCode.LeaderNotAvailable,
                $"The leader of {PartitionNames.Of(group, known)} did not respond: {error.Message}");
        }
    }

    public async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(ReadOnlyMemory<byte> request)
    {
        var reader = new WireReader(request);
        var (_, _, group, fields, _) = (reader.ReadArrayHeader(), reader.ReadInt32(), reader.ReadUInt64(), reader.ReadArrayHeader(), reader.ReadInt32());
        var command = ParticipantCommand.ReadFields(ref reader, fields - 1);
        var result = reader.Ok ? await ApplyAsync(new(group), command) : new(ErrorCode.MalformedRequest, reader.Error);
        return LetterQuestion.EncodeResponse(result.Error, result.Message ?? string.Empty);
    }

    /// <summary>Tries once to log participants at the coordinator's leader. Needs feature level 32.</summary>
    public async Task<AddAnswer> AddAsync(AddQuestion question, CancellationToken cancellationToken)
    {
        var leader = leaders.LeaderOf(question.Coordinator).Leader;
        if (leader.IsNone || leader.Value == broker)
        {
            return await ApplyAsync(question);
        }

        try
        {
            var response = await peers.RequestAsync(
                leader, PeerMessage.Encode(question, AddKind), TimeSpan.FromMilliseconds(AttemptMs), cancellationToken);
            return PeerMessage.Decode<AddAnswer>(response) ?? AddAnswer.Malformed;
        }
        catch (PeerUnavailableException error)
        {
            return new(ErrorCode.LeaderNotAvailable, $"The coordinator did not respond: {error.Message}", 0);
        }
    }

    public async ValueTask<ReadOnlyMemory<byte>> AnswerAddAsync(ReadOnlyMemory<byte> request)
    {
        var question = PeerMessage.Decode<AddQuestion>(request, AddKind);
        return PeerMessage.Encode(question is null ? AddAnswer.Malformed : await ApplyAsync(question));
    }

    private async Task<AddAnswer> ApplyAsync(AddQuestion question)
    {
        var work = new TransactionWork<TransactionCommand>(question.Coordinator, question.Command);
        var result = await work.PostAsync(shards, time.GetMilliseconds() + AttemptMs);
        return new(result.Error, result.Message ?? string.Empty, result.State?.Active?.Number ?? 0);
    }

    private Task<TransactionResult> ApplyAsync(GroupId group, ParticipantCommand command) =>
        new TransactionWork<ParticipantCommand>(group, command).PostAsync(shards, time.GetMilliseconds() + AttemptMs);

    private static ReadOnlyMemory<byte> Encode(GroupId group, ParticipantCommand command)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(3);
        writer.Write(Kind);
        writer.Write(group.Value);
        PartitionCommandCodec.Write(ref writer, command);
        writer.Flush();
        return output.WrittenMemory;
    }
}
