using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Members of a share group join, send heartbeats and stall, and try to commit an offset to the group. Each subscribes
/// to a topic of its own name. Checks <see cref="Invariant.ShareMembershipIsDurable"/>.
/// </summary>
internal sealed class ShareGroupWorkload(World world) : IWorkload
{
    private const string Group = "g";
    private const int TimeoutMs = 1_000;

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly Client[] _clients = [new("a"), new("b"), new("c")];
    private int _leader = 1;

    public void Start(World _) => Array.ForEach(_clients, Next);

    public void OnStep(SimulatedBroker broker)
    {
        // The answers are checked; replicas are compared by their state digests.
    }

    public string? MissingForLiveness(World _) =>
        Array.Find(_clients, static one => !one.IsSteady) is { } client ? $"member {client.Id} is not steady" : null;

    private void Next(Client client)
    {
        var stalls = !world.IsHealed && _random.Chance(30);
        world.After((stalls ? 3 * TimeoutMs : _random.Next(20, 200)) * WorldSettings.Millisecond, () =>
        {
            var epoch = client.Epoch;
            world.Clients.Call(
                _leader, (broker, call) => Serve(broker.Life!, call, client, epoch), () => Retry(client));
        });
    }

    private void Retry(Client client)
    {
        (_leader, client.IsSteady) = (_random.Next(1, world.Brokers.Count + 1), false);
        Next(client);
    }

    private async void Serve(BrokerLife life, ClientCall call, Client client, int epoch)
    {
        try
        {
            var (member, hasCommitted) = await AskAsync(life, client.Id, epoch);
            call.Answer(() =>
            {
                Require(!hasCommitted, client, "committed an offset to the share group");
                Require(member.Subscription.Topics.SequenceEqual([client.Id]), client, "lost its topics");
                Require(member.Epoch >= client.HighestEpoch, client, $"went back to epoch {member.Epoch}");
                (client.Epoch, client.HighestEpoch, client.IsSteady) = (member.Epoch, member.Epoch, epoch > 0);
                Next(client);
            });
        }
        catch (BrokerException error)
        {
            call.Answer(() =>
            {
                client.Epoch = error.Code is ErrorCode.UnknownMember or ErrorCode.StaleEpoch ? 0 : client.Epoch;
                Retry(client);
            });
        }
    }

    private static void Require(bool holds, Client client, string problem)
    {
        if (!holds)
        {
            throw new ViolationException(nameof(Invariant.ShareMembershipIsDurable), $"member {client.Id} {problem}");
        }
    }

    private static async Task<(ShareMembership Member, bool HasCommitted)> AskAsync(
        BrokerLife life, string id, int epoch)
    {
        var (metadata, token) = (life.MetadataService, CancellationToken.None);
        life.RequireLevel(FeatureLevel.KafkaTools);
        var coordinators = life.Metadata.Snapshot.Coordinators()
            ?? await metadata.MakeInternalTopicAsync(InternalTopics.Groups, 1, TimeSpan.FromSeconds(2), token);
        var info = new MemberInfo(id, "", "", "", "", TimeoutMs, Subscription.Of(epoch == 0 ? [id] : [], ""))
        {
            Kafka = new ShareMember(SubscribedAt: 0),
        };
        var member = await Ask<ShareMembership>(
            (work, machine) => machine.Shares.Take(work, Group, info, epoch, epoch == 0));
        try
        {
            await Ask<GroupResult>(static (work, machine) => work.Propose(
                new KafkaCommitCommand(Group, new("", "", -1), machine.UnixNow, machine.Limits, []),
                static done => done));
            return (member, true);
        }
        catch (BrokerException error) when (error.Reason is GroupError.GroupNotFound)
        {
            return (member, false);
        }

        Task<T> Ask<T>(Action<KafkaGroupWork<T>, GroupCoordinator> serve)
            where T : class
        {
            var work = new KafkaGroupWork<T>(coordinators.Partitions[0], serve)
            {
                DeadlineMilliseconds = life.Time.GetMilliseconds() + TimeoutMs,
            };
            life.Post(work.Coordinator.Group, work);
            return work.Answer;
        }
    }

    private sealed record Client(string Id)
    {
        public int Epoch { get; set; }

        public int HighestEpoch { get; set; }

        public bool IsSteady { get; set; }
    }
}
