using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Features.Registry;

/// <summary>What to register.</summary>
/// <param name="Id">Positive only in an import.</param>
/// <param name="Number">Positive to choose the version.</param>
/// <param name="ImportedGuid">In an import, the schema's GUID in the other registry, if known.</param>
internal sealed record Registration(
    string Subject, SchemaDefinition Schema, bool Normalizes, int Id, int Number, Guid ImportedGuid);

/// <summary>
/// Registers schemas: checks against the current store, commits conditionally, and repeats on a conflict.
/// </summary>
internal sealed class RegistrationService(SchemaCalls calls)
{
    private const int LockCount = 64;

    // Registrations of one subject conflict with each other, so each broker proposes one at a time.
    private readonly SemaphoreSlim[] _locks =
        [.. Enumerable.Range(0, LockCount).Select(static _ => new SemaphoreSlim(1))];

    private ClientServices Services => calls.Services;

    public async Task<SubjectVersion> RegisterAsync(ServiceRequest request, Registration wanted, int timeoutMs)
    {
        new SubjectAccess(request).Require(wanted.Subject, AclOperation.Write);
        request.Weigh(wanted.Schema.Text.Length);
        wanted = wanted with { Id = Math.Max(0, wanted.Id), Number = Math.Max(0, wanted.Number) };
        if (wanted.Id > 0)
        {
            // All subjects share the ids, so one tenant could otherwise use them up.
            request.Access.Cluster(AclOperation.Alter);
        }

        var started = Services.Time.GetTimestamp();
        var store = await calls.ReadAsync();
        var plan = await calls.RunAsync(request, () => Prepare(request, store, wanted));
        if (plan.Existing is { } existing)
        {
            return await calls.DescribeAsync(request, existing);
        }

        var gate = _locks[(uint)StringComparer.Ordinal.GetHashCode(plan.Subject) % LockCount];
        await gate.WaitAsync(request.Caller.Closed);
        (StoredVersion Version, MetadataResult? Result) done;
        try
        {
            done = await CommitAsync(request, wanted, plan, () =>
                Services.AdminTimeout(timeoutMs) - Services.Time.GetElapsedTime(started));
        }
        finally
        {
            gate.Release();
        }

        await (done.Result is { } result ? calls.SyncAsync(request, result) : Task.CompletedTask);
        return await calls.DescribeAsync(request, done.Version);
    }

    private async Task<(StoredVersion, MetadataResult?)> CommitAsync(
        ServiceRequest request, Registration wanted, Plan plan, Func<TimeSpan> timeLeft)
    {
        while (plan.Command is { } command)
        {
            if (timeLeft() <= TimeSpan.Zero)
            {
                throw new BrokerException(
                    ErrorCode.TooManyRequests,
                    $"{SchemaOutcome.NameOf(wanted.Subject)} is busy with other registrations.");
            }

            // An earlier holder of the lock may have changed the subject.
            if (command.Expected == RegistrationRules.Fingerprint(calls.Local, command.Subject)
                && await TryCommitAsync(request, command, timeLeft()) is { } result
                && calls.Local.Find(new VersionKey(command.Subject, (int)result.Payload)) is { } version
                && version.Schema.Guid == command.Schema.Guid)
            {
                var verb = wanted.Id > 0 ? "import" : "register";
                request.AuditChange(
                    $"subject:{version.Subject}", $"{verb} schema {version.Schema.Id} as version {version.Number}");
                request.AuditSuccess();
                return (version, result);
            }

            plan = await calls.RunAsync(request, () => Prepare(request, calls.Local, wanted));
        }

        return (plan.Existing!, null);
    }

    /// <summary>Null after a conflict. This broker has then applied the change that caused it.</summary>
    private async Task<MetadataResult?> TryCommitAsync(
        ServiceRequest request, RegisterSchemaCommand command, TimeSpan timeout)
    {
        try
        {
            // The preview keeps refusals, which producers repeat, out of the log.
            Services.MetadataService.Preview(command);
            request.AuditChange($"subject:{command.Subject}", "register a schema");
            return await calls.CommitAsync(request, command, timeout);
        }
        catch (BrokerException error) when (error.Code == RegistrationRules.Conflict)
        {
            return null;
        }
    }

    private Plan Prepare(ServiceRequest request, SchemaStore store, Registration wanted)
    {
        var access = new SubjectAccess(request);
        var subject = access.Resolve(store, wanted.Subject, AclOperation.Write);
        var config = store.EffectiveSettingsOf(subject).Config;
        var candidate = new SchemaCandidate(
            access, store, wanted.Schema, wanted.Normalizes || config.Normalize == true, allowsDeleted: wanted.Id > 0);
        var existing = wanted is { Id: 0, Number: 0 }
            ? candidate.FindIn(store, subject, Services.ParsedSchemas())
            : RegistrationRules.FindRegistered(store, subject, candidate.Guid, wanted.Id, wanted.Number);
        if (existing is not { IsDeleted: false } && wanted.Id == 0)
        {
            var versions = store.SubjectOf(subject);
            candidate.InheritMetadata(versions, wanted.Number > 0 ? wanted.Number : (int)versions.NextNumber);
            existing = RegistrationRules.FindRegistered(store, subject, candidate.Guid, wanted.Id, wanted.Number);
        }

        if (existing is { IsDeleted: false })
        {
            return new(subject, existing, null);
        }

        var packed = candidate.Pack(wanted.Id);
        if (wanted.Id > 0 && wanted.ImportedGuid != packed.Guid)
        {
            packed = packed with { ImportedGuid = wanted.ImportedGuid };
        }

        var command = new RegisterSchemaCommand(
            subject, packed, wanted.Number, RegistrationRules.Fingerprint(store, subject));
        if (command.ApplyTo(store) is { Store: null } refusal)
        {
            throw SchemaCalls.ToException(refusal);
        }

        var level = wanted.Id > 0 ? SchemaCompatibility.None : config.Compatibility!.Value;
        var problems = new CompatibilityCheck(candidate, level, Services.ParsedSchemas(), request.Caller.Closed)
            .FindProblems(store.SubjectOf(subject));
        return problems.Count == 0 ? new(subject, null, command) : throw new BrokerException(
            ErrorCode.IncompatibleSchema,
            "Schema being registered is incompatible with an earlier schema for subject "
            + $"{SchemaOutcome.Quote(subject)}, whose compatibility level is {level}. {string.Join(' ', problems)}");
    }

    /// <summary>Has either the existing version or the command that adds one.</summary>
    private sealed record Plan(string Subject, StoredVersion? Existing, RegisterSchemaCommand? Command);
}
