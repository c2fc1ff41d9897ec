using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>
/// A member of a consumer group that says what a test has it say, by the protocol as it is documented: it finds the coordinator, goes
/// where it is sent, and acts on answers only when told to.
/// </summary>
internal sealed class RawMember(TestCluster cluster, string group, string id, CancellationToken cancelled) : IAsyncDisposable
{
    private RawClient? _connection;

    public string Id => id;

    public string InstanceId { get; init; } = "";

    public string Rack { get; init; } = "";

    public string[] Topics { get; set; } = ["t"];

    public string Pattern { get; set; } = "";

    public int SessionMs { get; init; }

    /// <summary>The epoch of the last answer.</summary>
    public long Epoch { get; private set; }

    /// <summary>What it may consume by the last answer, with the epochs of the grants.</summary>
    public Dictionary<(string Topic, int Partition), AssignedPartition> Assignment { get; private set; } = [];

    /// <summary>What it says to consume: all that it was assigned, until it lets go.</summary>
    public HashSet<(string Topic, int Partition)> Owned { get; } = [];

    /// <summary>One heartbeat; what is new in the answer it consumes from then on, what is missing it keeps.</summary>
    public async Task<GroupHeartbeatResponse> BeatAsync(int waitMs = 0)
    {
        var reply = await TryBeatAsync(waitMs);
        var answer = reply.Body<GroupHeartbeatResponse>();
        Epoch = answer.MemberEpoch;
        Assignment = answer.Assignment.ToDictionary(static granted => (granted.Topic, granted.Partition));
        Owned.UnionWith(Assignment.Keys);
        return answer;
    }

    public Task<RawReply> TryBeatAsync(int waitMs = 0) => TryAskAsync(new GroupHeartbeatRequest(
        group, id, Epoch, waitMs, SessionMs, InstanceId, Rack, Topics, Pattern,
        [.. Owned.GroupBy(static owned => owned.Topic).Select(static topic =>
            new TopicPartitions(topic.Key, [.. topic.Select(static owned => owned.Partition)]))]));

    /// <summary>Stops consuming what it is not to have any more. The next heartbeat says so.</summary>
    public void LetGo() => Owned.IntersectWith(Assignment.Keys);

    /// <summary>Beats, and lets go, until a condition holds.</summary>
    public async Task BeatUntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            cancelled.ThrowIfCancellationRequested();
            await BeatAsync(waitMs: 100);
            LetGo();
        }
    }

    public async Task<ErrorCode> CommitAsync(int partition, long offset, long? epoch = null, string topic = "t")
    {
        var reply = await TryAskAsync(new CommitOffsetsRequest(
            group, id, 0, [new OffsetToCommit(topic, partition, epoch ?? Assignment[(topic, partition)].Epoch, offset, "")]));
        return reply.Error != ErrorCode.None
            ? reply.Error
            : Assert.Single(reply.Body<CommitOffsetsResponse>().Partitions).Error;
    }

    public async Task LeaveAsync() => (await TryAskAsync(new LeaveGroupRequest(group, id, 0))).Body<LeaveGroupResponse>();

    /// <summary>The broker that coordinates the group now.</summary>
    public async Task<int> CoordinatorAsync()
    {
        while (true)
        {
            await using var any = await RawClient.OpenAsync(cluster.Running.First().ClientEndPoint, cancelled);
            var found = await any.TryAskAsync(new FindCoordinatorRequest(group, 0));
            if (found.Error == ErrorCode.None)
            {
                return found.Body<FindCoordinatorResponse>().LeaderId;
            }
        }
    }

    /// <summary>Asks the coordinator, wherever it is by now; gives the first answer that is none about that.</summary>
    public async Task<RawReply> TryAskAsync<TRequest>(TRequest request)
        where TRequest : IRequest<TRequest>
    {
        while (true)
        {
            cancelled.ThrowIfCancellationRequested();
            _connection ??= await FindAsync();
            try
            {
                var reply = await _connection.TryAskAsync(request);
                if (!ErrorCodes.IsTransient(reply.Error))
                {
                    return reply;
                }
            }
            catch (Exception lost) when (lost is IOException or Xunit.Sdk.XunitException)
            {
                // The broker is gone.
            }

            await DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_connection is { } connection)
        {
            _connection = null;
            await connection.DisposeAsync();
        }
    }

    private async Task<RawClient> FindAsync()
    {
        while (true)
        {
            foreach (var broker in cluster.Running.ToArray())
            {
                await using var any = await RawClient.OpenAsync(broker.ClientEndPoint, cancelled);
                var found = await any.TryAskAsync(new FindCoordinatorRequest(group, 0));
                if (found.Error == ErrorCode.None)
                {
                    var leader = found.Body<FindCoordinatorResponse>().LeaderId;
                    if (cluster.Running.FirstOrDefault(running => running.Options.BrokerId == leader) is { } coordinator)
                    {
                        return await RawClient.OpenAsync(coordinator.ClientEndPoint, cancelled);
                    }
                }
                else
                {
                    Assert.True(ErrorCodes.IsTransient(found.Error), $"{found.Error}");
                }
            }

            cancelled.ThrowIfCancellationRequested();
        }
    }
}
