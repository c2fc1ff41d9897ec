using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Clients race through random brokers to register, import and delete a few schemas, each from that broker's possibly
/// stale state. Checks <see cref="Invariant.SchemaIdsAreUnique"/> whenever a broker's store has changed.
/// </summary>
internal sealed class SchemaWorkload(World world) : IWorkload
{
    public const string Name = "schemas";

    private const int RacersPerRound = 5;
    private const int Contents = 12;

    /// <summary>The subject in import mode. Each imported schema is new, so that no other may share its id.</summary>
    private const string Imported = "imported";

    /// <summary>Nothing is deleted here. Each schema's GUID holds the version that it was checked against.</summary>
    private const string Chain = "chain";

    private static readonly MetadataCommand[] Setup =
    [
        new AlterSchemaSettingsCommand(
            1, SchemaSettingsAction.SetMode, new(Imported, SchemaConfig.Empty, SchemaMode.Import)),
    ];

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly Dictionary<int, SchemaStore> _checked = [];
    private readonly Dictionary<int, Guid> _contentById = [];
    private readonly Dictionary<LogIndex, string> _stateByEntry = [];
    private int _lastId = Contents;
    private bool _hasRegistered;

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new SchemaWorkload(world));

    public void Start(World _) => Prepare(step: 0);

    public void OnStep(SimulatedBroker broker)
    {
        if (broker.Life?.Metadata.Snapshot is not { Schemas: var store } state
            || ReferenceEquals(store, _checked.GetValueOrDefault(broker.Id)))
        {
            return;
        }

        var versions = (_checked[broker.Id] = store).Subjects.Values.SelectMany(static one => one.Versions).ToList();
        var text = $"{store.NextId} {store.SizeBytes} {store.Retired.Count} "
            + string.Join(' ', versions.Select(static one => (one.Subject, one.Number, one.Schema.Id, one.IsDeleted)));
        _stateByEntry.TryAdd(state.Version, text);
        var problem = _stateByEntry[state.Version] != text
            ? $"another replica had {_stateByEntry[state.Version]}"
            : versions.Select(version => FindProblem(versions, version)).FirstOrDefault(static one => one is not null);
        if (problem is not null)
        {
            throw new ViolationException(
                nameof(Invariant.SchemaIdsAreUnique),
                $"broker {broker.Id} at entry {state.Version}: {problem}: {text}");
        }
    }

    public string? MissingForLiveness(World _) =>
        _hasRegistered ? null : "no schema was registered since the faults ended";

    private static async void Serve(BrokerLife life, ClientCall call, MetadataCommand command, Action<bool> onEnd)
    {
        try
        {
            await life.MetadataService.ChangeAsync(command, CancellationToken.None);
            call.Answer(() => onEnd(true));
        }
        catch (BrokerException)
        {
            // Conflicts and timeouts are expected; later rounds try again.
            call.Answer(() => onEnd(false));
        }
    }

    private static Guid GuidOf(int content, int predecessor = 0) => new(content, (short)predecessor, 0, new byte[8]);

    private static RegisterSchemaCommand Register(SchemaStore store, string subject, Guid guid, int id = 0) => new(
        subject, new(id, guid, SchemaFormat.Avro, [], [], 0, 0, default), 0,
        RegistrationRules.Fingerprint(store, subject));

    private string? FindProblem(List<StoredVersion> all, StoredVersion version)
    {
        var (id, guid) = (version.Schema.Id, version.Schema.Guid);
        _contentById.TryAdd(id, guid);
        return _contentById[id] != guid ? $"id {id} was reused"
            : all.Exists(other => other.Schema.Guid == guid && other.Schema.Id != id) ? $"schema {id} has a second id"
            : version.Subject == Chain && BitConverter.ToInt16(guid.ToByteArray(), 4) != version.Number - 1
                ? $"version {version.Number} was not checked against its predecessor"
            : null;
    }

    private void Prepare(int step) => Send(_ => Setup[step], isDone =>
    {
        var next = isDone ? step + 1 : step;
        world.After(100 * WorldSettings.Millisecond, next < Setup.Length ? () => Prepare(next) : Race);
    });

    private void Race()
    {
        for (var i = 0; i < RacersPerRound; i++)
        {
            Send(Draw, static _ => { });
        }

        var isHealed = world.IsHealed;
        Send(Extend, isDone => _hasRegistered |= isHealed && isDone);
        if (!_hasRegistered)
        {
            world.After(WorldSettings.Second, Race);
        }
    }

    private MetadataCommand Extend(SchemaStore store) =>
        Register(store, Chain, GuidOf(++_lastId, store.SubjectOf(Chain).Versions.Count));

    private MetadataCommand Draw(SchemaStore store)
    {
        var subject = $"s{_random.Next(0, 2)}";
        return _random.Next(0, 8) switch
        {
            0 or 1 or 2 => Register(store, subject, GuidOf(_random.Next(1, Contents))),
            3 => Register(store, Imported, GuidOf(++_lastId), id: _random.Next(1, (int)store.NextId + 2)),
            4 => Extend(store),
            _ => new DeleteSchemasCommand(
                ++_lastId, subject, null, IsPermanent: store.SubjectOf(subject).Latest is null),
        };
    }

    private void Send(Func<SchemaStore, MetadataCommand> commandOf, Action<bool> onEnd) => world.Clients.Call(
        _random.Next(1, world.Brokers.Count + 1),
        (broker, call) => Serve(broker.Life!, call, commandOf(broker.Life!.Metadata.Snapshot.Schemas), onEnd),
        () => onEnd(false));
}
