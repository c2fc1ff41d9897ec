using System.Text;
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
/// Members of a classic Kafka group join, sync, commit, stall and restart. Each commits its generation as the offset, so a stale commit
/// would move the offset back. Checks <see cref="Invariant.GenerationsAreFenced"/>.
/// </summary>
internal sealed class ClassicGroupWorkload(World world) : IWorkload
{
    private const string Group = "g";
    private const int TimeoutMs = 1_000;

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly Client[] _clients = [new(""), new(""), new("static")];
    private readonly Dictionary<int, string> _leaders = [];
    private int _leader = 1;
    private int _ids;
    private long _committed = GroupPartition.NoOffset;

    public void Start(World _) => Array.ForEach(_clients, Next);

    public void OnStep(SimulatedBroker broker)
    {
        // The answers are checked; replicas are compared by their state digests.
    }

    public string? MissingForLiveness(World _) => _clients.All(client => client.IsSynced && client.View?.Generation == _committed)
        ? null
        : $"members are in generations {string.Join(',', _clients.Select(static client => client.View?.Generation))}; {_committed} has committed";

    private void Next(Client client) => world.After(DrawPauseMs(client) * WorldSettings.Millisecond, () =>
    {
        if (client.Id.Length == 0 || (!world.IsHealed && _random.Chance(30)))
        {
            (client.Id, client.View, client.IsSynced) = ($"m{++_ids}", null, false);
        }

        var asked = client with { };
        world.Clients.Call(_leader, (broker, call) => Serve(broker.Life!, call, asked, client), () => Retry(client));
    });

    // One member sometimes stalls beyond its session, and then commits in a generation that has ended.
    private int DrawPauseMs(Client client) =>
        !world.IsHealed && client.IsSynced && ReferenceEquals(client, _clients[0]) && _random.Chance(300) ? 3 * TimeoutMs : _random.Next(20, 200);

    private void Retry(Client client)
    {
        _leader = _random.Next(1, world.Brokers.Count + 1);
        Next(client);
    }

    private async void Serve(BrokerLife life, ClientCall call, Client asked, Client client)
    {
        try
        {
            var committed = _committed;
            var (view, offset) = await AskAsync(life, asked);
            call.Answer(() =>
            {
                Check(asked, view, offset, committed);
                (client.IsSynced, client.View) = offset is null || asked.IsSynced ? (asked.View is not null, view) : (false, null);
                Next(client);
            });
        }
        catch (BrokerException error) when (error.Code is ErrorCode.StaleEpoch or ErrorCode.UnknownMember or ErrorCode.InstanceReplaced)
        {
            call.Answer(() =>
            {
                (client.Id, client.View, client.IsSynced) = (error.Code == ErrorCode.StaleEpoch ? client.Id : "", null, false);
                Next(client);
            });
        }
        catch (BrokerException)
        {
            call.Answer(() => Retry(client));
        }
    }

    private void Check(Client asked, ClassicView view, long? offset, long committedBefore)
    {
        if (asked.View is null)
        {
            var leader = view.IsStable ? null : _leaders[view.Generation] = _leaders.GetValueOrDefault(view.Generation, view.LeaderId);
            Require(leader is null || leader == view.LeaderId, $"has leaders {leader} and {view.LeaderId}");
            Require(view.Generation >= committedBefore, $"was joined after generation {committedBefore} committed");
            return;
        }

        Require(view.Assignment.SequenceEqual(AssignmentOf(view, asked.Id, asked.Instance)), $"gave {asked.Id} a foreign assignment");
        if (offset is { } found)
        {
            Require(view.Generation >= committedBefore, $"committed after generation {committedBefore}");
            Require(found >= view.Generation, $"lost its commit: the offset is {found}");
            _committed = Math.Max(_committed, view.Generation);
        }

        void Require(bool holds, string problem)
        {
            if (!holds)
            {
                throw new ViolationException(nameof(Invariant.GenerationsAreFenced), $"generation {view.Generation} {problem}");
            }
        }
    }

    private static async Task<(ClassicView View, long? Offset)> AskAsync(BrokerLife life, Client client)
    {
        life.RequireLevel(FeatureLevel.Kafka);
        var coordinator = (life.Metadata.Snapshot.Coordinators()
            ?? await life.MetadataService.MakeInternalTopicAsync(InternalTopics.Groups, 1, TimeSpan.FromSeconds(2), CancellationToken.None)).Partitions[0];
        if (client.View is not { } view)
        {
            var info = new MemberInfo(client.Id, client.Instance, "", "", "", TimeoutMs, Subscription.Of(["t"], ""))
            {
                Kafka = new ClassicMember(TimeoutMs, ClassicGroup.ConsumerType, [new("range", [])]),
            };
            return (await await Ask<Task<ClassicView>>((work, machine) => machine.Classic.Join(work, Group, info, isNew: true)), null);
        }

        var claim = new MemberClaim(client.Id, client.Instance, view.Generation);
        if (!client.IsSynced)
        {
            var assignments = view.Members.Select(member => (member.Id, new ClassicAssignment(AssignmentOf(view, member.Id, member.InstanceId), [])));
            return (await await Ask<Task<ClassicView>>((work, machine) => machine.Classic.Sync(work, Group, claim, [.. assignments])), null);
        }

        // A topic that is newer than any metadata is never dropped as deleted.
        CommittedOffset offset = new("t", CreatedAt: long.MaxValue, 0, 0, view.Generation, "");
        await Ask<GroupResult>((work, machine) => work.Propose(new KafkaCommitCommand(Group, claim, machine.UnixNow, machine.Limits, [offset]), static done => done));
        var stored = await Post(new FetchOffsetsWork(coordinator, Group, claim, topics: null));
        var beat = await Ask<GroupResult>((work, machine) => work.Complete(machine.Classic.Heartbeat(Group, claim)));
        client.IsSynced = beat.Error == ErrorCode.None;
        return (view, stored[0].Offset);

        Task<T> Ask<T>(Action<KafkaGroupWork<T>, GroupCoordinator> serve)
            where T : class => Post(new KafkaGroupWork<T>(coordinator, serve));

        Task<T> Post<T>(GroupWork<T> work)
            where T : class
        {
            work.DeadlineMilliseconds = life.Time.GetMilliseconds() + TimeoutMs;
            life.Post(coordinator.Group, work);
            return work.Answer;
        }
    }

    private static byte[] AssignmentOf(ClassicView view, string id, string instance) =>
        Encoding.UTF8.GetBytes($"{view.Generation} {(instance.Length > 0 ? instance : id)}");

    private sealed record Client(string Instance)
    {
        public string Id { get; set; } = "";

        public ClassicView? View { get; set; }

        public bool IsSynced { get; set; }
    }
}
