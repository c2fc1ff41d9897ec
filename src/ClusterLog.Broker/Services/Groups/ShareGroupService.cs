using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>A share group's heartbeat. A null rack or list of topics means unchanged.</summary>
internal sealed record ShareHeartbeat(
    string Group, string MemberId, int Epoch, string? Rack, IReadOnlyList<string>? Topics);

/// <summary>The topics of which a member gets all partitions, and when it is to send its next heartbeat.</summary>
internal sealed record ShareAssignment(int Epoch, int IntervalMs, IReadOnlyList<TopicInfo> Topics);

/// <summary>Membership in Kafka share groups (KIP-932). A topic is assigned once the group subscribes to it.</summary>
internal sealed class ShareGroupService(ClientServices services, ShareSubscriber subscriber)
{
    /// <summary>The heartbeat interval of a member that waits for a topic.</summary>
    private const int WaitingIntervalMs = 1_000;

    private readonly GroupRouter _router = new(services);

    /// <summary>Returns the member's assignment, or null if it has left.</summary>
    public async Task<ShareAssignment?> HeartbeatAsync(ServiceRequest request, ShareHeartbeat heartbeat)
    {
        var name = heartbeat.Group;
        request.Access.Group(name, AclOperation.Read);
        GroupRouter.RequireShort([heartbeat.MemberId, heartbeat.Rack, .. heartbeat.Topics ?? []]);
        services.RequireCaughtUp();
        FeatureGate.Require(FeatureLevel.KafkaTools, "a share group", services.Metadata);
        if (heartbeat.Epoch == ConsumerHeartbeat.Leaving)
        {
            await _router.AskAsync<GroupResult>(
                name, (work, machine) => machine.Shares.Leave(work, name, heartbeat.MemberId));
            return null;
        }

        var timing = GroupSettings.Of(services.Metadata.Snapshot, name)
            .ShareTiming(services.Options.Groups.KafkaSession);
        var info = ToMember(request, heartbeat, timing.SessionMs);
        var hasTopics = heartbeat.Topics is not null;
        var member = await _router.AskAsync<ShareMembership>(
            name, (work, machine) => machine.Shares.Take(work, name, info, heartbeat.Epoch, hasTopics));
        await SubscribeAsync(request, name, member, TimeSpan.FromMilliseconds(timing.IntervalMs / 2));
        var topics = AssignedTopics(services.Metadata.Snapshot, name, member.Subscription);
        var isWaiting = topics.Length < member.Subscription.Topics.Length;
        var intervalMs = isWaiting ? Math.Min(WaitingIntervalMs, timing.IntervalMs) : timing.IntervalMs;
        return new(member.Epoch, intervalMs, topics);
    }

    /// <summary>Leaves out the topics that the caller may not see.</summary>
    public async Task<KafkaGroupDetails> DescribeAsync(ServiceRequest request, string group)
    {
        var details = await new GroupService(services).DescribeForKafkaAsync(request, group);
        if (!details.Summary.IsShare)
        {
            throw ShareRules.NotShare(group).ToException();
        }

        var snapshot = services.Metadata.Snapshot;
        var members = Array.ConvertAll(details.Members, one => one with { Assigned = Assigned(one.Info) });
        return details with { Members = members };

        AssignedTopic[] Assigned(MemberInfo member) => Array.ConvertAll(
            AssignedTopics(snapshot, group, member.Subscription),
            static topic => new AssignedTopic(topic.Id, topic.Name, [.. Enumerable.Range(0, topic.Partitions.Length)]));
    }

    private static TopicInfo[] AssignedTopics(MetadataSnapshot snapshot, string group, Subscription subscription) =>
        [.. Existing(snapshot, subscription).Where(topic => topic.FindShared(group) is not null)];

    private static IEnumerable<TopicInfo> Existing(MetadataSnapshot snapshot, Subscription subscription) =>
        from name in subscription.Topics
        let topic = snapshot.Topics.GetValueOrDefault(name)
        where topic is { IsInternal: false }
        select topic;

    private MemberInfo ToMember(ServiceRequest request, ShareHeartbeat heartbeat, int sessionMs)
    {
        foreach (var topic in heartbeat.Topics ?? [])
        {
            if (request.Access.Refuse(AclResourceType.Topic, topic, AclOperation.Describe) is { } denial)
            {
                throw new BrokerException(denial.Code, denial.Message) { Reason = GroupError.TopicDenied };
            }
        }

        return new MemberInfo(
            heartbeat.MemberId,
            InstanceId: string.Empty,
            request.Caller.ClientName,
            request.Caller.Host,
            heartbeat.Rack ?? string.Empty,
            sessionMs,
            Subscription.Of(heartbeat.Topics ?? [], string.Empty))
        {
            Kafka = new ShareMember((long)services.Metadata.Snapshot.Version.Value),
        };
    }

    /// <summary>Creates missing subscriptions. What is slow, or fails for now, waits for the next heartbeat.</summary>
    private async Task SubscribeAsync(ServiceRequest request, string group, ShareMembership member, TimeSpan budget)
    {
        var hasCreated = false;
        foreach (var topic in Existing(services.Metadata.Snapshot, member.Subscription))
        {
            try
            {
                var subscription = topic.FindShared(group);
                if (subscription is null && (!hasCreated || services.Time.GetElapsedTime(request.StartedAt) < budget))
                {
                    var isAwaited = (long)topic.CreatedAt.Value > member.SubscribedAt;
                    subscription = await subscriber.EnsureAsync(
                        request, group, topic, isOnlyTopic: member.Subscription.Topics.Length == 1, isAwaited);
                    hasCreated = true;
                }

                if (subscription is { Settings.ShareGroup: "" })
                {
                    request.Access.Subscription(subscription.Name, AclOperation.Read);
                }
                else if (subscription is not null && services.Time.GetElapsedTime(request.StartedAt) < budget)
                {
                    await subscriber.EnsureDeadLetterTopicAsync(request, subscription, budget);
                }
            }
            catch (BrokerException error) when (error.IsTransient)
            {
                break;
            }
            catch (BrokerException error)
            {
                var message = $"Share group '{group}' cannot consume topic '{topic.Name}'. {error.Message}";
                throw error.Code == ErrorCode.AccessDenied
                    ? new BrokerException(error.Code, message) { Reason = GroupError.TopicDenied }
                    : new BrokerException(ErrorCode.InvalidArgument, message);
            }
        }

        if (hasCreated)
        {
            await services.CatalogPeers.SyncAsync(services.Metadata.Snapshot.Version, request.Caller.Closed);
        }
    }
}
