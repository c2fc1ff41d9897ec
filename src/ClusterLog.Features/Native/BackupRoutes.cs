using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Features.Backups;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Features.Native;

/// <summary>The APIs for backup and restore.</summary>
internal static class BackupRoutes
{
    public static ApiRoute[] Of(ExportService export, ImportService import, FetchService fetch) =>
    [
        ApiRoute.Async<ExportClusterRequest>(async (request, body) =>
        {
            var (state, isEncrypted, groups, transactions, topics, omitted) =
                await export.ExportClusterAsync(request, body.OmitsSecrets);
            request.Succeed(new ExportClusterResponse(new(state), isEncrypted, groups, transactions, topics)
            {
                OmittedSecrets = omitted,
            });
        }),
        ApiRoute.Async<ExportPartitionRequest>(async (request, body) =>
        {
            var found = await export.ExportPartitionAsync(request, new(body.Topic, body.Partition, body.TopicId), body.Step, body.HoldId);
            request.Succeed(new ExportPartitionResponse(found.Position, found.Horizon, found.SortedFrom, found.Open ?? [], new(found.State), found.Offsets ?? []));
        }),
        ApiRoute.Pooled<ExportRecordsRequest>((request, body) =>
        {
            BackupCalls.Authorize(request);
            fetch.Fetch(request, [new(body.Topic, body.Partition, body.Offset, body.MaxBytes) { TopicId = body.TopicId }], maxWaitMs: 0, minBytes: 0, body.MaxBytes);
        }),
        ApiRoute.Async<RestoreClusterRequest>(async (request, body) =>
        {
            var plan = ImportService.Plan(request, body.RestoreId, body.State, body.Topics, body.NewName, body.Replicas);
            plan = plan.WithEnds(body.Topics, body.Ends) with { RestoresSchemas = body.RestoresSchemas };
            var (pending, version, topics, warnings) = await ImportService.RestoreAsync(request, plan, body.Finish);
            request.Succeed(new RestoreClusterResponse(pending, version, topics, warnings));
        }),
        ApiRoute.Async<ImportPartitionRequest>(async (request, body) => request.Succeed(new ImportPartitionResponse(
            await import.ImportAsync(
                request,
                new(body.Topic, body.Partition, body.TopicId),
                body.MetadataVersion,
                body.Batches,
                body.State,
                body.SortedFrom,
                body.KeepsAges)))),
        ApiRoute.Command<ImportOffsetsRequest, ImportOffsetsResponse>((request, body) => import.ImportOffsetsAsync(request, body.Offsets)),
    ];
}
