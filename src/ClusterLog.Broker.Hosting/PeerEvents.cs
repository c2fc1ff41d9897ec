using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Hosting.Joining;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Hosting;

/// <summary>Passes what the peers say to whom it concerns: shards, leader table, metadata service.</summary>
internal sealed class PeerEvents : IPeerEvents
{
    private ShardSet _shards = null!;
    private PeerMesh _mesh = null!;
    private LeaderTable _leaders = null!;
    private PeerRouter _questions = null!;
    private LeaderBalancer _balancer = null!;
    private JoinDoor _door = null!;

    /// <summary>Ties the receivers, before the mesh is started.</summary>
    public void Attach(
        ShardSet shards,
        PeerMesh mesh,
        LeaderTable leaders,
        PeerRouter questions,
        LeaderBalancer balancer,
        JoinDoor door)
    {
        _shards = shards;
        _mesh = mesh;
        _leaders = leaders;
        _questions = questions;
        _balancer = balancer;
        _door = door;
    }

    /// <summary>Told what a peer of the cluster says of itself. Any thread.</summary>
    public Action<PeerHello> Greeted { get; set; } = static _ => { };

    /// <summary>Called when a peer has connected. Any thread.</summary>
    public Action Connected { get; set; } = static () => { };

    public void OnHello(PeerHello hello) => Greeted(hello);

    public void OnMessage(GroupId group, RaftMessage message) => _shards.Deliver(group, message);

    public void OnPeerUp(ReplicaId peer)
    {
        Connected();
        _balancer.OnPeerUp(peer);
        _shards.PostToAll(new PeerWork(peer, isUp: true));
        _shards.PostToAll(new SendLeadersWork(_mesh, peer));
    }

    public void OnPeerDown(ReplicaId peer)
    {
        _leaders.ForgetLeader(peer);
        _shards.PostToAll(new PeerWork(peer, isUp: false));
    }

    public void OnPeerSuspected(ReplicaId peer) => _shards.PostToAll(new PeerSuspectedWork(peer));

    public void OnLeaders(ReplicaId peer, IReadOnlyList<LeaderAnnouncement> leaders)
    {
        foreach (var leader in leaders)
        {
            if (leader.Leader.IsNone)
            {
                _leaders.ForgetLeader(leader.Group, peer);
                _shards.Post(leader.Group, new ReplicaStoppedWork(leader.Group, peer, leader.Term));
            }
            else if (leader.IsResignation)
            {
                _leaders.Resign(leader.Group, peer, leader.ResignedIn);
            }
            else
            {
                _leaders.Update(leader.Group, leader.Term, leader.Leader);
            }
        }
    }

    public Task<object> OnJoinAsync(PeerJoin join, CancellationToken cancellationToken) =>
        _door.AnswerAsync(join, cancellationToken);

    public ValueTask<ReadOnlyMemory<byte>> OnRequestAsync(
        ReplicaId peer, ReadOnlyMemory<byte> request, CancellationToken cancellationToken) =>
        _questions.AnswerAsync(peer, request, cancellationToken);

    /// <summary>A peer that has just come up hears of every group that this broker leads and serves, or has given up.</summary>
    private sealed class SendLeadersWork(PeerMesh mesh, ReplicaId peer) : IShardWork
    {
        public void Run(Shard shard)
        {
            LeaderAnnouncement[] led =
            [
                .. shard.Replicas
                    .Where(replica => replica.IsReadyToServe || replica.IsStopped)
                    .Select(replica => new LeaderAnnouncement(replica.Group, replica.Term, replica.Leader)),
            ];
            if (led.Length > 0)
            {
                mesh.SendLeaders(peer, led);
            }
        }
    }
}
