using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Features.Registry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Features.Backups;

/// <summary>Exports the schema registry for a backup, and restores it in parts.</summary>
internal sealed class SchemaBackupService(SchemaCalls calls)
{
    public async Task<SchemaArchive> ExportAsync(ServiceRequest request)
    {
        BackupCalls.Authorize(request);
        var store = await calls.ReadAsync();
        request.HoldRecords(store.SizeBytes);
        return await calls.RunAsync(request, () => SchemaStoreCodec.ToArchive(store));
    }

    /// <summary>Returns what conflicts with the cluster's schemas.</summary>
    public async Task<List<string>> RestoreAsync(ServiceRequest request, SchemaArchive part, bool checksOnly)
    {
        BackupCalls.Authorize(request);
        if (!await calls.RunAsync(request, () => IsValid(part)))
        {
            throw new BrokerException(ErrorCode.InvalidArgument, "The backup's schemas are corrupt.");
        }

        if (!checksOnly)
        {
            request.AuditChange("cluster", $"restore {HumanFormat.Count(part.Versions.Count, "schema version")}");
            var command = new RestoreSchemasCommand(part);
            await calls.SyncAsync(request, await calls.CommitAsync(request, command, calls.Services.AdminTimeout(0)));
        }

        return [.. RestoreRules.FindConflicts(await calls.ReadAsync(), part, isMerged: !checksOnly)];
    }

    private static bool IsValid(SchemaArchive part) =>
        part.Schemas.All(IsValid)
        && part.Versions.All(static one => one.Version > 0 && SubjectAccess.IsValidName(one.Subject))
        && part.Retired.All(static one => one.Key > 0);

    private static bool IsValid(PackedSchema schema) => schema
        is
        {
            Id: > 0,
            TextBytes: > 0 and <= SchemaLimits.SchemaBytesMax,
            MetadataBytes: >= 0 and <= SchemaStoreLimits.MetadataBytesMax,
        }
        && schema.References.DistinctBy(static one => one.Name).Count() == schema.References.Count
        && StoredSchema.TryUnpack(schema) is not null;
}
