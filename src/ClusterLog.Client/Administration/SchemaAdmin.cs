using System.Runtime.CompilerServices;
using ClusterLog.Client.Administration;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client;

/// <summary>
/// The schema registry. A subject is a named list of schema versions; its name has 1 to 1,024 bytes and no control
/// characters. Every call sees all changes that completed before it, on any broker. Changes need feature level 28.
/// Failures throw <see cref="ClusterLogException"/>. Thread-safe.
/// </summary>
public sealed partial class SchemaAdmin
{
    private readonly ClusterAccess _access;

    internal SchemaAdmin(ClusterAccess access) => _access = access;

    /// <summary>Adds a version to a subject. If the subject has the schema, returns that version instead.</summary>
    /// <param name="subject">Created if it does not exist.</param>
    /// <param name="schema">Gets the id of an equal schema, if any subject has one.</param>
    /// <param name="normalize">Removes differences without meaning, such as the order of JSON keys.</param>
    /// <param name="id">The id to use in <see cref="SchemaMode.Import"/>; otherwise 0.</param>
    /// <param name="version">The version to create, or 0 for the next. Only an import can choose another one.</param>
    /// <param name="cancellationToken">Stops the wait; the schema may still be registered.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.InvalidSchema"/>, <see cref="ErrorCode.IncompatibleSchema"/>,
    /// <see cref="ErrorCode.SchemaOperationNotPermitted"/> or <see cref="ErrorCode.SchemaRegistryFull"/>.
    /// </exception>
    public Task<SubjectVersion> RegisterAsync(
        string subject,
        SchemaDefinition schema,
        bool normalize = false,
        int id = 0,
        int version = 0,
        CancellationToken cancellationToken = default) =>
        RegisterAsync(subject, schema, normalize, id, version, Guid.Empty, cancellationToken);

    /// <summary>The same, where an import also keeps the GUID from the other registry.</summary>
    internal async Task<SubjectVersion> RegisterAsync(
        string subject,
        SchemaDefinition schema,
        bool normalize,
        int id,
        int version,
        Guid importedGuid,
        CancellationToken cancellationToken)
    {
        Validate(subject, schema);
        var response = await CallAsync<RegisterSchemaRequest, RegisterSchemaResponse>(
            new(subject, schema, normalize, id, version, _access.BrokerTimeoutMs) { ImportedGuid = importedGuid },
            cancellationToken).ConfigureAwait(false);
        return response.Registered;
    }

    /// <summary>Finds the version of a subject that has a schema.</summary>
    /// <param name="outputFormat">As in <see cref="GetByIdAsync"/>.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubject"/>, <see cref="ErrorCode.UnknownSchema"/> or
    /// <see cref="ErrorCode.InvalidSchema"/>.
    /// </exception>
    public async Task<SubjectVersion> LookupAsync(
        string subject,
        SchemaDefinition schema,
        bool normalize = false,
        bool includeDeleted = false,
        string? outputFormat = null,
        CancellationToken cancellationToken = default)
    {
        Validate(subject, schema);
        var response = await CallAsync<LookupSchemaRequest, LookupSchemaResponse>(
            new(subject, schema, normalize, includeDeleted, outputFormat ?? ""), cancellationToken)
            .ConfigureAwait(false);
        return response.Found;
    }

    /// <summary>
    /// Returns a schema, with one of its versions that the caller may read. That may be soft-deleted.
    /// </summary>
    /// <param name="outputFormat">
    /// Null for the stored text, <c>serialized</c> for a Protobuf file descriptor, or <c>resolved</c> for an Avro
    /// schema that includes its references. Others are ignored.
    /// </param>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownSchema"/>.</exception>
    public Task<SubjectVersion> GetByIdAsync(
        int id, string? outputFormat = null, CancellationToken cancellationToken = default) =>
        GetAsync(new(id, Guid.Empty, null, 0, true, outputFormat ?? ""), cancellationToken);

    /// <summary>Like <see cref="GetByIdAsync"/>, for a schema's GUID.</summary>
    public Task<SubjectVersion> GetByGuidAsync(
        Guid guid, string? outputFormat = null, CancellationToken cancellationToken = default) =>
        GetAsync(new(0, guid, null, 0, true, outputFormat ?? ""), cancellationToken);

    /// <summary>Returns one version of a subject.</summary>
    /// <param name="outputFormat">As in <see cref="GetByIdAsync"/>.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubject"/>, <see cref="ErrorCode.UnknownSchemaVersion"/> or
    /// <see cref="ErrorCode.InvalidSchemaVersion"/>.
    /// </exception>
    public Task<SubjectVersion> GetVersionAsync(
        string subject,
        int version = SubjectVersion.Latest,
        bool includeDeleted = false,
        string? outputFormat = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(subject);
        return GetAsync(new(0, Guid.Empty, subject, version, includeDeleted, outputFormat ?? ""), cancellationToken);
    }

    /// <summary>Lists the matching versions that the caller may read, by subject and version.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubject"/> or <see cref="ErrorCode.UnknownSchema"/>, if the query names one.
    /// </exception>
    public Task<IReadOnlyList<SubjectVersion>> ListAsync(
        SchemaQuery? query = null, CancellationToken cancellationToken = default) =>
        ListPagesAsync(new(query ?? new(), null, "", 0), cancellationToken);

    /// <summary>
    /// Lists the subjects that the caller may read, in order. One is deleted if all its versions are.
    /// </summary>
    public async Task<IReadOnlyList<string>> ListSubjectsAsync(
        string? prefix = null,
        DeletedSchemas deleted = DeletedSchemas.Exclude,
        CancellationToken cancellationToken = default)
    {
        var query = new SchemaQuery { SubjectPrefix = prefix ?? "", Deleted = deleted, LatestOnly = true };
        var latest = await ListAsync(query, cancellationToken).ConfigureAwait(false);
        return [.. latest.Select(static version => version.Subject).Distinct()];
    }

    /// <summary>Lists the readable versions that reference a version directly and are not deleted.</summary>
    /// <exception cref="ClusterLogException">As for <see cref="GetVersionAsync"/>.</exception>
    public Task<IReadOnlyList<SubjectVersion>> ListReferrersAsync(
        string subject, int version = SubjectVersion.Latest, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(subject);
        return ListPagesAsync(new(new() { Subject = subject }, version, "", 0), cancellationToken);
    }

    /// <summary>
    /// Returns the reasons why a schema is incompatible with a subject; empty if it is compatible, or if the subject
    /// has no versions. Changes nothing.
    /// </summary>
    /// <param name="version">The one version to test against. Null tests against those that the level names.</param>
    /// <param name="level">Null for the subject's.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.InvalidSchema"/>, or <see cref="ErrorCode.UnknownSchemaVersion"/> for a numbered version.
    /// </exception>
    public async Task<IReadOnlyList<string>> CheckCompatibilityAsync(
        string subject,
        SchemaDefinition schema,
        int? version = null,
        SchemaCompatibility? level = null,
        CancellationToken cancellationToken = default)
    {
        Validate(subject, schema);
        var response = await CallAsync<CheckSchemaRequest, CheckSchemaResponse>(
            new(subject, schema, version, level), cancellationToken).ConfigureAwait(false);
        return response.Problems;
    }

    /// <summary>Deletes a subject with its configuration and mode, and returns the deleted versions.</summary>
    /// <param name="permanent">
    /// False hides the versions, and their ids still resolve. True removes a soft-deleted subject, after which records
    /// that were written with its schemas may be unreadable.
    /// </param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubject"/>, <see cref="ErrorCode.SubjectSoftDeleted"/>,
    /// <see cref="ErrorCode.SubjectNotSoftDeleted"/> or <see cref="ErrorCode.SchemaReferenced"/>.
    /// </exception>
    public Task<IReadOnlyList<int>> DeleteSubjectAsync(
        string subject, bool permanent = false, CancellationToken cancellationToken = default) =>
        DeleteAsync(subject, null, permanent, cancellationToken);

    /// <summary>Deletes one version and returns its number.</summary>
    /// <param name="permanent">As in <see cref="DeleteSubjectAsync"/>.</param>
    /// <exception cref="ClusterLogException">
    /// As for <see cref="GetVersionAsync"/>, or <see cref="ErrorCode.SchemaVersionSoftDeleted"/>,
    /// <see cref="ErrorCode.SchemaVersionNotSoftDeleted"/> or <see cref="ErrorCode.SchemaReferenced"/>.
    /// </exception>
    public async Task<int> DeleteVersionAsync(
        string subject, int version, bool permanent = false, CancellationToken cancellationToken = default) =>
        (await DeleteAsync(subject, version, permanent, cancellationToken).ConfigureAwait(false))[0];

    /// <summary>
    /// Decodes keys or values to JSON on a broker. Returns one result for each, which succeeds or fails by itself.
    /// Those without a schema id are not sent.
    /// </summary>
    public Task<IReadOnlyList<ConvertedPayload>> DecodeAsync(
        IReadOnlyList<SchemaPayload> payloads, CancellationToken cancellationToken = default) =>
        DecodeUpToAsync(payloads, long.MaxValue, cancellationToken);

    /// <summary>
    /// Encodes JSON values on a broker, as keys or values that start with their schema id. Returns one result for each,
    /// which succeeds or fails by itself.
    /// </summary>
    public Task<IReadOnlyList<ConvertedPayload>> EncodeAsync(
        IReadOnlyList<JsonPayload> payloads, CancellationToken cancellationToken = default) =>
        EncodeUpToAsync(payloads, long.MaxValue, cancellationToken);

    /// <summary>Stops sending once the results hold <paramref name="bytesMax"/>.</summary>
    internal Task<IReadOnlyList<ConvertedPayload>> DecodeUpToAsync(
        IReadOnlyList<SchemaPayload> payloads, long bytesMax, CancellationToken cancellationToken) =>
        PayloadBatches.ConvertAsync(
            payloads,
            bytesMax,
            static payload => payload.HasSchemaId ? payload.Data.Length + payload.Header.Length : null,
            async batch => (await CallAsync<DecodePayloadsRequest, DecodePayloadsResponse>(
                new(batch), cancellationToken).ConfigureAwait(false)).Results);

    /// <inheritdoc cref="DecodeUpToAsync"/>
    internal Task<IReadOnlyList<ConvertedPayload>> EncodeUpToAsync(
        IReadOnlyList<JsonPayload> payloads, long bytesMax, CancellationToken cancellationToken) =>
        PayloadBatches.ConvertAsync(
            payloads,
            bytesMax,
            static payload => payload.Json.Length + payload.Subject.Length + (payload.MessageName?.Length ?? 0),
            async batch => (await CallAsync<EncodePayloadsRequest, EncodePayloadsResponse>(
                new(batch), cancellationToken).ConfigureAwait(false)).Results);

    /// <summary>As <see cref="ListAsync"/>, but holds only one page in memory.</summary>
    internal IAsyncEnumerable<SubjectVersion> EnumerateAsync(SchemaQuery query, CancellationToken cancellationToken) =>
        EnumeratePagesAsync(new(query, null, "", 0), cancellationToken);

    private static void Validate(string subject, SchemaDefinition schema)
    {
        ArgumentNullException.ThrowIfNull(subject);
        ArgumentNullException.ThrowIfNull(schema);
    }

    private async Task<SubjectVersion> GetAsync(GetSchemaRequest request, CancellationToken cancellationToken) =>
        (await CallAsync<GetSchemaRequest, GetSchemaResponse>(request, cancellationToken).ConfigureAwait(false)).Found;

    private async Task<IReadOnlyList<SubjectVersion>> ListPagesAsync(
        ListSchemasRequest request, CancellationToken cancellationToken)
    {
        var versions = new List<SubjectVersion>();
        await foreach (var version in EnumeratePagesAsync(request, cancellationToken).ConfigureAwait(false))
        {
            versions.Add(version);
        }

        return versions;
    }

    private async IAsyncEnumerable<SubjectVersion> EnumeratePagesAsync(
        ListSchemasRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var page = await CallAsync<ListSchemasRequest, ListSchemasResponse>(request, cancellationToken)
                .ConfigureAwait(false);
            foreach (var version in page.Versions)
            {
                yield return version;
            }

            if (!page.HasMore)
            {
                yield break;
            }

            request = request with
            {
                Query = request.Query with { Offset = 0, Limit = request.Query.Limit - page.Versions.Count },
                AfterSubject = page.Versions[^1].Subject,
                AfterVersion = page.Versions[^1].Version,
            };
        }
    }

    private async Task<IReadOnlyList<int>> DeleteAsync(
        string subject, int? version, bool permanent, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(subject);
        var response = await CallAsync<DeleteSchemasRequest, DeleteSchemasResponse>(
            new(SecurityChange.NewId(), subject, version, permanent, _access.BrokerTimeoutMs), cancellationToken)
            .ConfigureAwait(false);
        return response.Versions;
    }

    private Task<TResponse> CallAsync<TRequest, TResponse>(TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> =>
        _access.RetryAsync(token => _access.CallAnyOnceAsync<TRequest, TResponse>(request, token), cancellationToken);
}
