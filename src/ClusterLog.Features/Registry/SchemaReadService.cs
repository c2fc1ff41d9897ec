using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Features.Registry;

/// <summary>Reads single schemas. Only a known id or GUID is answered without asking the controller.</summary>
internal sealed class SchemaReadService(SchemaCalls calls)
{
    /// <param name="guid">Empty to use the id.</param>
    public async Task<SubjectVersion> GetAsync(ServiceRequest request, int id, Guid guid, string outputFormat)
    {
        var access = new SubjectAccess(request);
        var store = calls.Local;
        var versions = guid == Guid.Empty ? store.VersionsOf(id) : store.VersionsOf(guid);

        // The caller may just have registered it, or added it to a subject that it may read.
        store = versions.Any(version => access.CanRead(version.Subject)) ? store : await calls.ReadAsync();
        return await calls.DescribeAsync(request, SchemaCalls.FindSchema(access, store, id, guid), outputFormat);
    }

    public async Task<SubjectVersion> GetAsync(
        ServiceRequest request, string subject, int number, bool includesDeleted, string outputFormat)
    {
        var store = await calls.ReadAsync();
        subject = new SubjectAccess(request).ResolveToRead(store, subject, number);
        return await calls.DescribeAsync(
            request, SchemaCalls.FindVersion(store, subject, number, includesDeleted), outputFormat);
    }

    public async Task<SubjectVersion> LookupAsync(
        ServiceRequest request,
        string subject,
        SchemaDefinition schema,
        bool normalizes,
        bool includesDeleted,
        string outputFormat)
    {
        request.Weigh(schema.Text.Length);
        var (access, store) = (new SubjectAccess(request), await calls.ReadAsync());
        subject = access.Resolve(store, subject, AclOperation.Read);
        SchemaCalls.FindSubject(store, subject, includesDeleted);
        normalizes |= store.EffectiveSettingsOf(subject).Config.Normalize == true;
        var found = await calls.RunAsync(request, () =>
            new SchemaCandidate(access, store, schema, normalizes, allowsDeleted: true)
                .FindIn(store, subject, calls.Services.ParsedSchemas()));
        return found is not null && (includesDeleted || !found.IsDeleted)
            ? await calls.DescribeAsync(request, found, outputFormat)
            : throw new BrokerException(
                ErrorCode.UnknownSchema, $"Schema not found in subject {SchemaOutcome.Quote(subject)}.");
    }

    /// <param name="number">Null for the versions that the level names.</param>
    public async Task<List<string>> CheckAsync(
        ServiceRequest request, string name, SchemaDefinition schema, int? number, SchemaCompatibility? level)
    {
        request.Weigh(schema.Text.Length);
        var (access, store) = (new SubjectAccess(request), await calls.ReadAsync());
        var subject = store.SubjectOf(access.Resolve(store, name, AclOperation.Read));
        SchemaCalls.ValidateNumber(number);
        SchemaCalls.ValidateSettings(new(name, new() { Compatibility = level }, null));
        var version = number > 0 ? subject.Find(number.Value) : subject.Latest;
        if (number > 0 && version is not { IsDeleted: false })
        {
            throw SchemaCalls.ToException(SchemaOutcome.UnknownVersion(subject.Name, number.Value));
        }

        return await calls.RunAsync(request, () =>
        {
            var candidate = new SchemaCandidate(access, store, schema, normalizes: false, allowsDeleted: false);
            if (candidate.Parsed.RegistrationProblem is { } problem
                && candidate.FindIn(store, subject.Name, calls.Services.ParsedSchemas()) is not { IsDeleted: false })
            {
                return [problem];
            }

            var check = new CompatibilityCheck(
                candidate,
                level ?? store.EffectiveSettingsOf(subject.Name).Config.Compatibility!.Value,
                calls.Services.ParsedSchemas(),
                request.Caller.Closed);
            return number is null || version is null ? check.FindProblems(subject) : check.FindProblems([version]);
        });
    }

    /// <summary>Every user may read the registry's own settings, since they apply to its subjects.</summary>
    public async Task<(SchemaSettings Own, SchemaSettings Effective)> GetSettingsAsync(
        ServiceRequest request, string subject)
    {
        if (subject.Length > 0)
        {
            new SubjectAccess(request).Require(subject, AclOperation.DescribeConfigs);
        }

        var store = await calls.ReadAsync();
        return (store.SettingsOf(subject), store.EffectiveSettingsOf(subject));
    }
}
