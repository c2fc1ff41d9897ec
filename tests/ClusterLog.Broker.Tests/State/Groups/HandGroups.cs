using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>A coordinator on three brokers that are turned by hand: real logs and real Raft, and a clock that a test moves.</summary>
internal sealed class HandGroups : IDisposable
{
    private readonly Dictionary<int, TestTopics> _topics = [];
    private readonly Dictionary<int, GroupServices> _services = [];

    /// <param name="mayRest">Whether the coordinator may fall quiet; its brokers then do not hear of one that is cut off.</param>
    public HandGroups(bool mayRest = false)
    {
        Cluster = new() { Raft = new() { QuietGroups = mayRest } };
        Topics.Set("t", 4);
        Info = HandCluster.Info(1, 2, 3) with { Topic = InternalTopics.Groups, IsInternal = true };
        foreach (var id in new[] { 1, 2, 3 })
        {
            Cluster.Start(id);
            Open(id);
        }

        Leader = Cluster.AwaitLeader(Info.Group).Id;
    }

    public HandCluster Cluster { get; }

    public GroupOptions Options { get; } = new();

    public PartitionInfo Info { get; }

    /// <summary>What brokers know of the metadata, unless one has a state of its own.</summary>
    public TestTopics Topics { get; } = new();

    /// <summary>The broker that requests go to.</summary>
    public int Leader { get; set; }

    public GroupCoordinator Machine => MachineOf(Leader);

    public GroupCoordinator MachineOf(int broker) => (GroupCoordinator)Cluster[broker].Shard.Find(Info.Group)!.Machine;

    public void Open(int broker)
    {
        _services[broker] = new GroupServices
        {
            Metadata = () => _topics.GetValueOrDefault(broker, Topics).Snapshot,
            Options = Options,
            StateBytesMax = 1 << 20,
            CommandBytesMax = 64 << 10,
        };
        Cluster[broker].Open(new GroupCoordinator(Info, _services[broker]));
    }

    /// <summary>What a broker says that it coordinates.</summary>
    public CoordinatorFigures FiguresOf(int broker) => _services[broker].Coordinators.Led;

    /// <summary>A broker goes by a state of the metadata of its own, or by that of the others again.</summary>
    public void KnowsOnly(int broker, TestTopics? topics)
    {
        _topics.Remove(broker);
        if (topics is not null)
        {
            _topics.Add(broker, topics);
        }
    }

    /// <summary>Every broker hears that the metadata has changed.</summary>
    public void TellMetadata()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            MachineOf(id).OnMetadata();
        }

        Cluster.Settle();
    }

    /// <summary>One look at a heartbeat.</summary>
    public HeartbeatAnswer Look(Heartbeat heartbeat) => Ask(new HeartbeatWork(Info, heartbeat) { DeadlineMilliseconds = long.MaxValue });

    /// <summary>A heartbeat that is not to wait; answered once the log has what it says.</summary>
    public MemberAssignment Beat(string id, long epoch = 0, string owned = "", string instance = "")
    {
        var heartbeat = Heartbeat(id, epoch, owned, instance: instance);
        var answer = Look(heartbeat);
        while (answer.Response is null)
        {
            Assert.True(answer.Held?.Ended.IsCompleted != false, "the heartbeat is held");
            answer = Look(heartbeat = heartbeat with { IsSeen = true, Held = answer.Held });
        }

        return answer.Response;
    }

    /// <summary>What a member says that subscribes to topic t and consumes partitions of it, such as "0 2".</summary>
    public static Heartbeat Heartbeat(string id, long epoch, string owned = "", int waitMs = 0, string instance = "") => new(
        "g",
        new MemberInfo(id, instance, "c", "h", "", 10_000, Subscription.Of(["t"], "")),
        epoch,
        [new TopicPartitions("t", [.. owned.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)])],
        waitMs);

    /// <summary>Has a request served, and gives its answer.</summary>
    public TAnswer Ask<TAnswer>(GroupWork<TAnswer> work)
        where TAnswer : class
    {
        Send(work);
        Assert.True(work.Answer.IsCompleted, "there is no answer");
        return work.Answer.GetAwaiter().GetResult();
    }

    /// <summary>The error of a request that fails.</summary>
    public BrokerException Refuse<TAnswer>(GroupWork<TAnswer> work)
        where TAnswer : class
    {
        Send(work);
        return Assert.IsType<BrokerException>(work.Answer.Exception?.InnerException);
    }

    public void Send(GroupWork work)
    {
        Cluster[Leader].Post(Info.Group, work);
        Cluster.Settle();
    }

    public GroupDetails Describe() => Ask(new DescribeGroupWork(Info, "g") { DeadlineMilliseconds = long.MaxValue });

    public ErrorCode Commit(string id, int partition, long epoch, long offset) => Assert.Single(Ask(new CommitOffsetsWork(
        Info, "g", id, [new OffsetToCommit("t", partition, epoch, offset, "")])
    {
        DeadlineMilliseconds = long.MaxValue,
    })).Error;

    public void Dispose() => Cluster.Dispose();
}
