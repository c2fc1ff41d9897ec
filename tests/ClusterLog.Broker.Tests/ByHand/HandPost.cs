using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>
/// What the brokers of a <see cref="HandCluster"/> do for queues off their shards: the sorters, couriers and letter boxes, and the way
/// between them.
/// </summary>
internal sealed class HandPost(HandCluster cluster, MetadataSnapshot metadata) : ILeaderLookup
{
    private readonly HandContext _context = new();
    private readonly Dictionary<int, LetterBox> _boxes = [];

    /// <summary>Whether answers between brokers are lost, though what was asked for is done.</summary>
    public bool LosesAnswers { get; set; }

    /// <summary>Whether the disks have room for timetables.</summary>
    public bool HasRoom { get; set; } = true;

    /// <summary>Gives a broker a sorter, a courier and a letter box.</summary>
    public LetterBox Open(HandBroker broker)
    {
        var box = _boxes[broker.Id] = new LetterBox(broker, () => metadata, static _ => null, 1 << 20, cluster.Time);
        var reader = new LeaseReader(broker, new(), static (_, read) => Task.FromResult(read()));
        var timetables = new Timetables(broker.Storage.Disk, () => HasRoom, NullLogger.Instance);
        timetables.Start();
        var sorter = new QueueSorter(broker, reader, timetables, cluster.Time, NullLogger.Instance);
        var courier = new DeadLetterCourier(
            broker.Id,
            broker,
            reader,
            box,
            new Link(this, broker.Id),
            this,
            () => metadata,
            cluster.Time,
            NullLogger.Instance);
        broker.OnDeadLetters = (source, subscription) => Begin(() => courier.OnDead(source, subscription));
        broker.OnToSort = (group, subscription) => Begin(() => sorter.OnToSort(group, subscription));
        return box;
    }

    /// <summary>Who leads, as far as any of them knows.</summary>
    public (ReplicaId Leader, Term Term) LeaderOf(GroupId group)
    {
        var leader = metadata.ByGroup[group].Replicas.FirstOrDefault(id => cluster[id.Value].Replica(group).Leads);
        return (leader, leader.IsNone ? default : cluster[leader.Value].Replica(group).Term);
    }

    /// <summary>Lets everything happen that does not need time.</summary>
    public void Settle()
    {
        do
        {
            cluster.Settle();
        }
        while (_context.Run());
    }

    /// <summary>Lets time pass until something is so.</summary>
    public void TickUntil(Func<bool> condition) => cluster.TickUntil(() =>
    {
        Settle();
        return condition();
    });

    /// <summary>Appends a letter by a broker's box.</summary>
    public ErrorCode Append(int broker, GroupId group, Memory<byte> letter)
    {
        LetterResponse? answer = null;
        _context.Begin(async () => answer = await _boxes[broker].AppendAsync(group, new(letter), holdsLetters: true));
        Settle();
        return answer!.Error;
    }

    /// <summary>Begins something that goes on whenever all settles.</summary>
    public void Begin(Action action) => _context.Begin(() =>
    {
        action();
        return Task.CompletedTask;
    });

    private sealed class Link(HandPost post, int from) : IPeerRequests
    {
        public async Task<ReadOnlyMemory<byte>> RequestAsync(
            ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken)
        {
            if (!post.IsConnected(from, to.Value))
            {
                throw new PeerUnavailableException("cut", outcomeUnknown: false);
            }

            var router = new PeerRouter().Add(LetterQuestion.Call, post._boxes[to.Value].AnswerAsync);
            var answer = await router.AnswerAsync(new(from), request, cancellationToken);
            return post.LosesAnswers ? throw new PeerUnavailableException("lost", outcomeUnknown: true) : answer;
        }
    }

    private bool IsConnected(int from, int to) => cluster.IsConnected(from, to);
}
