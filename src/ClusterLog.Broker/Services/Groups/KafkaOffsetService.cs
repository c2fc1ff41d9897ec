using System.Text;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>
/// Group offsets with Kafka's rules. A problem with the group throws; one with a topic or partition, including a denial, fails only that.
/// </summary>
internal sealed class KafkaOffsetService(ClientServices services)
{
    private const int NoteBytesMax = 4_096;

    private readonly GroupRouter _router = new(services);

    /// <summary>
    /// Returns an outcome per offset: InvalidArgument if its note is too long, and TopicIdMismatch if it is a position
    /// in an earlier topic of that name. A negative offset clears the stored one.
    /// </summary>
    /// <param name="hasOldPositionsIn">Whether the caller was removed from the group before a topic was made.</param>
    public async Task<ErrorCode[]> CommitAsync(
        ServiceRequest request,
        string group,
        MemberClaim claim,
        IReadOnlyList<CommittedOffset> offsets,
        ProducerEpoch? transaction = null,
        Predicate<TopicInfo>? hasOldPositionsIn = null)
    {
        request.Access.Group(group, AclOperation.Read);
        GroupRouter.RequireShort([claim.MemberId, claim.InstanceId]);
        services.RequireCaughtUp();
        _router.FindWritable(group);
        var outcomes = new ErrorCode[offsets.Count];
        var checks = CheckEach(request, offsets, outcomes);

        if (checks.Exists(check => check.Offset.CanSkipRecords && hasOldPositionsIn?.Invoke(check.Topic) == true))
        {
            throw new BrokerException(ErrorCode.UnknownMember, "The member was removed, and must rejoin.");
        }

        foreach (var index in await ForeignPositions.FindAsync(request, checks))
        {
            outcomes[index] = ErrorCode.TopicIdMismatch;
        }

        var valid = checks.FindAll(check => outcomes[check.Index] == ErrorCode.None)
            .ConvertAll(static check => check.Offset with
            {
                CreatedAt = (long)check.Topic.CreatedAt.Value,
                Offset = Math.Max(check.Offset.Offset, GroupPartition.NoOffset),
            });
        if (valid.Count == 0)
        {
            return outcomes;
        }

        if (claim.Generation < 0)
        {
            var audited = valid.Select(static one => $"{one.Topic}/{one.Partition} to {one.Offset}");
            request.AuditChange($"group:{group}", $"set the offsets of {string.Join(", ", audited)}");
        }

        var result = await _router.ChangeAsync(group, machine => new KafkaCommitCommand(group, claim, machine.UnixNow, machine.Limits, [.. valid])
        {
            Transaction = transaction is { } producer ? ProducerOwnership.Resolve(request, producer) : null,
        });
        var next = 0;
        return Array.ConvertAll(outcomes, outcome => outcome == ErrorCode.None ? result.Partitions[next++] : outcome);
    }

    /// <summary>Returns the offsets that the caller may see, and the requested topics that it may not. An unknown group has no offsets.</summary>
    /// <param name="topics">Null for all.</param>
    public async Task<(CommittedOffset[] Offsets, HashSet<string> Denied)> FetchAsync(
        ServiceRequest request, string group, MemberClaim claim, IReadOnlySet<string>? topics, Func<CommittedOffset, bool>? mustBeStable = null)
    {
        request.Access.Group(group, AclOperation.Describe);
        HashSet<string> denied = [.. topics?.Where(topic => request.Access.Refuse(AclResourceType.Topic, topic, AclOperation.Describe) is not null) ?? []];
        try
        {
            var offsets = await _router.AskAsync(new FetchOffsetsWork(_router.Find(group), group, claim, topics)
            {
                DeadlineMilliseconds = _router.Deadline(0),
                MustBeStable = mustBeStable,
            });
            return (Array.FindAll(offsets, one => topics is null ? request.Access.CanSee(AclResourceType.Topic, one.Topic) : !denied.Contains(one.Topic)), denied);
        }
        catch (BrokerException exception) when (exception.Reason is GroupError.GroupNotFound)
        {
            return ([], denied);
        }
    }

    /// <summary>Returns an outcome per partition: GroupNotEmpty if a member subscribes to its topic.</summary>
    public async Task<ErrorCode[]> DeleteAsync(ServiceRequest request, string group, IReadOnlyList<(string Topic, int Partition)> partitions)
    {
        request.Access.Group(group, AclOperation.Delete);
        services.RequireCaughtUp();
        ErrorCode[] outcomes = [.. partitions.Select(one => Check(request, one.Topic, one.Partition, out _))];
        var valid = partitions.Where((_, i) => outcomes[i] == ErrorCode.None).Distinct().ToArray();
        var audited = valid.Select(static one => $"{one.Topic}/{one.Partition}");
        request.AuditChange($"group:{group}", $"delete the offsets of {string.Join(", ", audited)}");
        var command = new DeleteOffsetsCommand(
            group, [.. valid.GroupBy(static one => one.Topic, static one => one.Partition, static (topic, numbers) => new TopicPartitions(topic, [.. numbers]))]);
        var result = await _router.ChangeAsync(group, _ => command);
        var byTopic = command.Topics.Select(static topic => topic.Topic).Zip(result.Partitions).ToDictionary();
        return [.. outcomes.Select((outcome, i) => outcome == ErrorCode.None ? byTopic[partitions[i].Topic] : outcome)];
    }

    /// <summary>Sets the outcome of each offset, and returns the valid ones with their topics.</summary>
    private List<(int Index, CommittedOffset Offset, TopicInfo Topic)> CheckEach(
        ServiceRequest request, IReadOnlyList<CommittedOffset> offsets, ErrorCode[] outcomes)
    {
        var checks = new List<(int Index, CommittedOffset Offset, TopicInfo Topic)>();
        foreach (var (i, offset) in offsets.Index())
        {
            outcomes[i] = Check(request, offset.Topic, offset.Partition, out var topic);
            if (outcomes[i] == ErrorCode.None && Encoding.UTF8.GetByteCount(offset.Note) > NoteBytesMax)
            {
                outcomes[i] = ErrorCode.InvalidArgument;
            }
            else if (outcomes[i] == ErrorCode.None)
            {
                checks.Add((i, offset, topic!));
            }
        }

        return checks;
    }

    private ErrorCode Check(ServiceRequest request, string name, int partition, out TopicInfo? topic)
    {
        topic = services.Metadata.Snapshot.Topics.GetValueOrDefault(name);
        return request.Access.Refuse(AclResourceType.Topic, name, AclOperation.Read) is { } refusal ? refusal.Code
            : topic is not { IsInternal: false } ? ErrorCode.UnknownTopic
            : (uint)partition >= (uint)topic.Partitions.Length ? ErrorCode.UnknownPartition
            : ErrorCode.None;
    }
}
