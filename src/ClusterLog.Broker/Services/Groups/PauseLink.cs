using System.Collections.Immutable;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>
/// Reads or changes a group's pause at its coordinator, because Kafka clients send group settings to any broker. The
/// caller has authorized the request and checked the feature level. Thread safe.
/// <code>
/// request   [47, group, action, timeoutMs]
/// response  [error, message, isPaused]
/// </code>
/// </summary>
internal sealed class PauseLink(ClientServices services)
{
    public static readonly PeerCall<PauseQuestion, PauseAnswer> Call = new(47);

    /// <summary>Keeps the command small. Further partitions get no start offset.</summary>
    private const int StartsMax = 2_000;

    private static readonly TimeSpan LeaderPoll = TimeSpan.FromMilliseconds(GroupRouter.LeaderRetryMs);

    private readonly GroupRouter _router = new(services);

    /// <summary>Returns whether the group is paused afterwards. Retries while the coordinator fails over.</summary>
    public async Task<bool> AskAsync(PauseQuestion question, CancellationToken cancellationToken) =>
        (await CallAsync(question, cancellationToken)).IsPaused;

    /// <exception cref="BrokerException">The group does not exist.</exception>
    public async Task RequireGroupAsync(string group, CancellationToken cancellationToken)
    {
        // A read succeeds for an unknown group too, but only then has a message. Released peers give no other sign.
        var answer = await CallAsync(new(group, PauseAction.Read, TimeoutMs: 0), cancellationToken);
        if (answer.Message.Length > 0)
        {
            throw new BrokerException(ErrorCode.UnknownGroup, answer.Message);
        }
    }

    private async Task<PauseAnswer> CallAsync(PauseQuestion question, CancellationToken cancellationToken)
    {
        var coordinator = services.Metadata.Snapshot.Coordinators()?.CoordinatorOf(question.Group)
            ?? throw GroupTable.Unknown(question.Group).ToException();
        var call = services.LeaderPaths.For(
            Call, one => AnswerAsync(one, cancellationToken), services.AdminTimeout(question.TimeoutMs));
        var answer = await call.RetryAsync(
            coordinator.Group,
            question,
            static one => !ErrorCodes.IsTransient(one.Error),
            (services.Time, LeaderPoll, _router.Deadline(question.TimeoutMs)),
            cancellationToken)
            ?? throw new BrokerException(
                ErrorCode.LeaderNotAvailable, $"The coordinator of group '{question.Group}' is unavailable.");
        return answer.Error == ErrorCode.None ? answer : throw new BrokerException(answer.Error, answer.Message);
    }

    public async Task<PauseAnswer> AnswerAsync(PauseQuestion question, CancellationToken cancellationToken)
    {
        var (name, isPaused) = (question.Group, question.Action == PauseAction.Pause);
        try
        {
            var (coordinator, deadline) = (_router.Find(name), _router.Deadline(question.TimeoutMs));
            var group = await _router.AskAsync(
                new DescribeGroupWork(coordinator, name) { DeadlineMilliseconds = deadline });
            if (question.Action == PauseAction.Read)
            {
                return new(ErrorCode.None, string.Empty, group.IsPaused);
            }

            var starts = isPaused ? await FindStartsAsync(group, cancellationToken) : [];
            await _router.AskAsync(new ChangeGroupWork(
                coordinator, machine => new PauseCommand(name, isPaused, machine.UnixNow, machine.Limits, starts))
            {
                DeadlineMilliseconds = deadline,
            });
            return new(ErrorCode.None, string.Empty, isPaused);
        }
        catch (BrokerException error) when (error.Reason is GroupError.GroupNotFound)
        {
            var code = question.Action == PauseAction.Read ? ErrorCode.None : ErrorCode.UnknownGroup;
            return new(code, error.Message, IsPaused: false);
        }
        catch (BrokerException error)
        {
            return new(error.Code, error.Message, IsPaused: false);
        }
    }

    /// <summary>
    /// Offset 0 for the assigned partitions that never had a record. Without it, a consumer that starts at the latest
    /// offset would skip what is produced during the pause. In other partitions, only the consumer knows its position.
    /// </summary>
    private async Task<ImmutableArray<CommittedOffset>> FindStartsAsync(
        GroupDetails group, CancellationToken cancellationToken)
    {
        var snapshot = services.Metadata.Snapshot;
        var uncommitted = group.Members.SelectMany(static member => member.Assigned)
            .SelectMany(static topic => topic.Partitions.Select(number => (topic.Topic, Partition: number)))
            .Except(group.Offsets.Select(static offset => (offset.Topic, offset.Partition)))
            .Select(one => snapshot.FindPartition(one.Topic, one.Partition))
            .OfType<PartitionInfo>()
            .Take(StartsMax)
            .ToArray();
        var ends = await new ShareLeaders(services).LocateAsync(uncommitted, ShareLeaders.End, cancellationToken);
        return
        [
            .. from one in uncommitted.Zip(ends)
               where one.Second is { Error: ErrorCode.None, Offset: 0 }
               let createdAt = (long)snapshot.Topics[one.First.Topic].CreatedAt.Value
               select new CommittedOffset(one.First.Topic, createdAt, one.First.Partition, 0, 0, string.Empty),
        ];
    }
}

internal enum PauseAction : byte
{
    Read,
    Pause,
    Resume,
}

[WireRecord]
internal sealed partial record PauseQuestion(
    string Group, [WireField(Defined = true)] PauseAction Action, int TimeoutMs)
    : IPeerMessage<PauseQuestion>;

[WireRecord]
internal sealed partial record PauseAnswer(ErrorCode Error, string Message, bool IsPaused) : IPeerMessage<PauseAnswer>;
