using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Clients of one tenant race through random brokers to exceed its limits and to reach outside it, while its neighbour
/// works. Checks <see cref="Invariant.TenantsAreContained"/> on every broker after every turn.
/// </summary>
internal sealed class TenantWorkload(World world) : IWorkload
{
    public const string Name = "tenants";

    private const int PartitionsMax = 3;
    private const int DefinitionsMax = 8;
    private const int RacersPerRound = 3;
    private const string Administrator = "boss";

    /// <summary>Has the tenant's prefix, and a right outside it.</summary>
    private const string Operator = "a.operator";

    private static readonly AclEntry OperatorAcl =
        new($"User:{Operator}", AclResourceType.Topic, "b.", AclOperation.Read);

    private static readonly MetadataCommand[] Setup =
    [
        new AlterSecurityCommand(1, new(SecurityAction.CreateUser, Operator)),
        new AlterSecurityCommand(2, new(SecurityAction.AddAcls) { Acls = [OperatorAcl] }),
        new AlterTenantCommand(3, new(TenantAction.Create, "b") { Settings = new() { Definitions = DefinitionsMax } }),
        new AlterTenantCommand(4, new(TenantAction.Create, "a")
        {
            Settings = new()
            {
                Administrators = [$"User:{Administrator}"], Partitions = PartitionsMax, Definitions = DefinitionsMax,
            },
        }),
    ];

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly Dictionary<int, MetadataSnapshot> _checked = [];
    private long _lastId = Setup.Length;
    private bool _hasNeighbourWorked;

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new TenantWorkload(world));

    public void Start(World _) => Prepare(step: 0);

    public void OnStep(SimulatedBroker broker)
    {
        if (broker.Life?.Metadata.Snapshot is not { } state
            || ReferenceEquals(state, _checked.GetValueOrDefault(broker.Id)))
        {
            return;
        }

        // Counted here, so that a mistake in the broker's own count shows.
        var security = (_checked[broker.Id] = state).Security;
        var partitions = state.ByGroup.Values.Count(static partition => IsOwn(partition.Topic));
        var definitions = state.Topics.Keys
            .Concat(state.Catalog.Entries.Select(static entry => entry.Key.Resource))
            .Concat(security.Users.Keys)
            .Count(IsOwn);
        var hasEscaped = !security.AccessKeys.IsEmpty || security.Acls.Entries.Any(static acl => acl != OperatorAcl);
        if (partitions > PartitionsMax || definitions > DefinitionsMax || hasEscaped)
        {
            throw Violation(
                $"broker {broker.Id} at entry {state.Version}: tenant a has {partitions} of {PartitionsMax} partitions "
                + $"and {definitions} of {DefinitionsMax} definitions; rights outside it: {hasEscaped}");
        }
    }

    public string? MissingForLiveness(World _) =>
        _hasNeighbourWorked ? null : "tenant b has changed nothing since the faults ended";

    private static bool IsOwn(string name) => name.StartsWith("a.", StringComparison.Ordinal);

    private static ViolationException Violation(string text) => new(nameof(Invariant.TenantsAreContained), text);

    private static async void Serve(BrokerLife life, ClientCall call, MetadataCommand command, Action<ErrorCode> onEnd)
    {
        try
        {
            await life.MetadataService.ChangeAsync(command, CancellationToken.None);
            call.Answer(() => onEnd(ErrorCode.None));
        }
        catch (BrokerException error)
        {
            call.Answer(() => onEnd(error.Code));
        }
    }

    private void Prepare(int step) => Send(Setup[step], error =>
    {
        var next = error == ErrorCode.None ? step + 1 : step;
        world.After(100 * WorldSettings.Millisecond, next < Setup.Length ? () => Prepare(next) : Race);
    });

    private void Race()
    {
        for (var i = 0; i < RacersPerRound; i++)
        {
            Send(Draw(), static _ => { });
        }

        var isHealed = world.IsHealed;
        Send(Change(CatalogChange.Put(Entry("b.entry"))), error =>
        {
            _hasNeighbourWorked |= isHealed && error == ErrorCode.None;
            if (error == ErrorCode.TenantLimitExceeded)
            {
                throw Violation("tenant b was refused below its limit");
            }
        });
        if (!_hasNeighbourWorked)
        {
            world.After(WorldSettings.Second, Race);
        }
    }

    private MetadataCommand Draw()
    {
        var name = $"a.{_random.Next(0, 4)}";
        return _random.Next(0, 10) switch
        {
            0 or 1 => new CreateTopicCommand(name, _random.Next(1, PartitionsMax), ReplicaCount: 0, ++_lastId, []),
            2 => new AddPartitionsCommand(name, PartitionsMax, []),
            3 => new DeleteTopicCommand(name),
            4 => Change(CatalogChange.Put(Entry(name + ".x")), CatalogChange.Put(Entry(name + ".y"))),
            5 => Change(CatalogChange.Delete(Entry(name + ".x").Key)),
            6 => AsAdministrator(new(SecurityAction.CreateUser, name)),
            7 => AsAdministrator(new(SecurityAction.DeleteUser, name)),
            8 => AsAdministrator(new(SecurityAction.CreateAccessKey, Operator) { KeyId = name, KeySecret = "secret" }),
            _ => AsAdministrator(new(SecurityAction.AddAcls) { Acls = [OperatorAcl with { Principal = "User:a.0" }] }),
        };
    }

    private static CatalogEntry Entry(string resource) => new(new("test", AclResourceType.Topic, resource), default);

    private AlterCatalogCommand Change(params CatalogChange[] changes) => new(++_lastId, changes);

    private AlterSecurityCommand AsAdministrator(SecurityChange change) =>
        new(++_lastId, change) { TenantAdministrator = Administrator };

    private void Send(MetadataCommand command, Action<ErrorCode> onEnd) => world.Clients.Call(
        _random.Next(1, world.Brokers.Count + 1),
        (broker, call) => Serve(broker.Life!, call, command, onEnd),
        () => onEnd(ErrorCode.RequestTimedOut));
}
