using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Replication.Foundation;
using ClusterLog.Schemas;

namespace ClusterLog.Features.Registry;

/// <summary>What the registry's services share: current reads, commits, and threads for parsing. Thread safe.</summary>
internal sealed class SchemaCalls(ClientServices services)
{
    /// <summary>A smaller schema is decompressed on the connection's thread.</summary>
    private const int InlineBytesMax = 32 << 10;

    private const int HintsLengthMax = 1_000;

    // Further work waits its turn, so that a flood of schemas leaves cores for records.
    private readonly TaskScheduler _workers = new ConcurrentExclusiveSchedulerPair(
        TaskScheduler.Default, Math.Max(2, Environment.ProcessorCount / 2)).ConcurrentScheduler;

    public ClientServices Services => services;

    /// <summary>This broker's copy, which may lack the latest changes.</summary>
    public SchemaStore Local => services.Metadata.Snapshot.Schemas;

    public static void ValidateNumber(int? number)
    {
        if (number is 0 or < SubjectVersion.Latest)
        {
            throw new BrokerException(
                ErrorCode.InvalidSchemaVersion, $"A version must be positive, or -1 for the latest; found {number}.");
        }
    }

    public static void ValidateSettings(SchemaSettings settings)
    {
        var problem = settings switch
        {
            { Mode: > SchemaMode.Import } => $"Mode {settings.Mode} is unknown.",
            { Config.Compatibility: > SchemaCompatibility.FullTransitive and var level } =>
                $"Compatibility level {level} is unknown.",
            { Subject: "", Config.Alias.Length: > 0 } => "Only a subject can have an alias.",
            { Config.Hints.Length: > HintsLengthMax } =>
                $"The configuration's other fields may have at most {HintsLengthMax} characters.",
            _ => null,
        };
        if (problem is not null)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, problem);
        }
    }

    public static BrokerException ToException(SchemaOutcome refusal) => new(refusal.Error, refusal.Message);

    /// <exception cref="BrokerException">UnknownSubject.</exception>
    public static StoredSubject FindSubject(SchemaStore store, string name, bool includesDeleted) =>
        store.SubjectOf(name) is var subject && (includesDeleted ? subject.Last : subject.Latest) is not null
            ? subject
            : throw ToException(SchemaOutcome.UnknownSubject(name));

    /// <exception cref="BrokerException">UnknownSubject, UnknownSchemaVersion or InvalidSchemaVersion.</exception>
    public static StoredVersion FindVersion(SchemaStore store, string name, int number, bool includesDeleted)
    {
        ValidateNumber(number);
        var subject = FindSubject(store, name, includesDeleted);
        var version = number == SubjectVersion.Latest ? subject.Latest ?? subject.Last : subject.Find(number);
        return version is not null && (includesDeleted || !version.IsDeleted)
            ? version
            : throw ToException(SchemaOutcome.UnknownVersion(name, number));
    }

    /// <summary>
    /// Finds a schema by its GUID, or by its id if that is empty, with a version that the caller may read.
    /// </summary>
    /// <exception cref="BrokerException">UnknownSchema or AccessDenied.</exception>
    public static StoredVersion FindSchema(SubjectAccess access, SchemaStore store, int id, Guid guid)
    {
        var schema = (guid == Guid.Empty ? store.Find(id) : store.FindByAnyGuid(guid))
            ?? throw new BrokerException(
                ErrorCode.UnknownSchema, guid == Guid.Empty ? $"Schema {id} not found." : $"Schema {guid} not found.");
        return access.RequireAny(schema, guid == Guid.Empty ? store.VersionsOf(id) : store.VersionsOf(schema.Guid));
    }

    public static SubjectVersion Describe(StoredVersion version, SchemaDefinition definition) =>
        new(version.Subject, version.Number, version.Schema.Id, version.Schema.PublicGuid, definition)
        {
            IsDeleted = version.IsDeleted,
        };

    /// <summary>The store with every change that was committed before the call.</summary>
    /// <exception cref="BrokerException">MetadataNotAvailable.</exception>
    public async Task<SchemaStore> ReadAsync() => await services.MetadataBarrier.TryPassAsync()
        ? Local
        : throw new BrokerException(
            ErrorCode.MetadataNotAvailable, "The schema registry cannot be read: the cluster has no controller.");

    /// <summary>
    /// Runs CPU-bound work on the thread pool. A <see cref="SchemaException"/> becomes InvalidSchema.
    /// </summary>
    public async Task<T> RunAsync<T>(ServiceRequest request, Func<T> work)
    {
        try
        {
            const TaskCreationOptions Options = TaskCreationOptions.RunContinuationsAsynchronously;
            return await Task.Factory.StartNew(work, request.Caller.Closed, Options, _workers);
        }
        catch (SchemaException error)
        {
            throw new BrokerException(ErrorCode.InvalidSchema, $"Invalid schema. {error.Message}");
        }
    }

    /// <summary>A version with its definition, which counts towards the broker's buffers until it is sent.</summary>
    public async ValueTask<SubjectVersion> DescribeAsync(
        ServiceRequest request, StoredVersion version, string outputFormat = "")
    {
        var schema = version.Schema;
        var definition = outputFormat.Length == 0 && schema.UnpackedBytes <= InlineBytesMax
            ? schema.Unpack()
            : await RunAsync(request, () => outputFormat.Length == 0
                ? schema.Unpack()
                : schema.Unpack() with { Text = services.ParsedSchemas().Get(schema).Format(outputFormat) });
        request.HoldRecords(Math.Max(schema.UnpackedBytes, definition.Text.Length));
        return Describe(version, definition);
    }

    /// <summary>Commits a command and waits until this broker has applied it.</summary>
    public Task<MetadataResult> CommitAsync(ServiceRequest request, SchemaCommand command, TimeSpan timeout) =>
        services.MetadataService.CommitAsync(command, timeout, request.Caller.Closed);

    /// <summary>
    /// Waits briefly until the connected brokers have applied a change, because produce reads their copy.
    /// </summary>
    public Task SyncAsync(ServiceRequest request, MetadataResult result) =>
        services.CatalogPeers.SyncAsync(result.Index, request.Caller.Closed);
}
