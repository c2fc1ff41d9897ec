using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Features.Backups;
using ClusterLog.Features.Registry;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Features.Native;

/// <summary>The rows of <see cref="ApiTable"/> for the schema registry.</summary>
internal static class SchemaRoutes
{
    public static ApiRoute[] Of(SchemaCalls calls) =>
    [
        .. Reads(new(calls), new(calls)),
        .. Changes(new(calls), new(calls)),
        .. Payloads(new(calls)),
        .. Backups(new(calls)),
    ];

    private static ApiRoute[] Reads(SchemaReadService reads, SchemaListService lists) =>
    [
        ApiRoute.Async<GetSchemaRequest>(async (request, body) => request.Succeed(new GetSchemaResponse(
            body.Subject is null
                ? await reads.GetAsync(request, body.Id, body.Guid, body.OutputFormat)
                : await reads.GetAsync(request, body.Subject, body.Number, body.IncludesDeleted, body.OutputFormat)))),
        ApiRoute.Async<LookupSchemaRequest>(async (request, body) => request.Succeed(new LookupSchemaResponse(
            await reads.LookupAsync(
                request, body.Subject, body.Schema, body.Normalize, body.IncludesDeleted, body.OutputFormat)))),
        ApiRoute.Async<CheckSchemaRequest>(async (request, body) => request.Succeed(new CheckSchemaResponse(
            await reads.CheckAsync(request, body.Subject, body.Schema, body.Number, body.Level)))),
        ApiRoute.Async<GetSchemaSettingsRequest>(async (request, body) =>
        {
            var (own, effective) = await reads.GetSettingsAsync(request, body.Subject);
            request.Succeed(new GetSchemaSettingsResponse(own, effective));
        }),
        ApiRoute.Async<ListSchemasRequest>(async (request, body) =>
        {
            var (versions, hasMore) = await lists.ListAsync(
                request, body.Query, body.ReferrersOf, new(body.AfterSubject, body.AfterVersion));
            request.Succeed(new ListSchemasResponse(versions, hasMore));
        }),
    ];

    private static ApiRoute[] Changes(RegistrationService registrations, SchemaChangeService changes) =>
    [
        ApiRoute.Async<RegisterSchemaRequest>(async (request, body) => request.Succeed(new RegisterSchemaResponse(
            await registrations.RegisterAsync(
                request,
                new(body.Subject, body.Schema, body.Normalize, body.Id, body.Number, body.ImportedGuid),
                body.TimeoutMs)))),
        ApiRoute.Async<DeleteSchemasRequest>(async (request, body) => request.Succeed(new DeleteSchemasResponse(
            await changes.DeleteAsync(
                request, new(body.ChangeId, body.Subject, body.Number, body.IsPermanent), body.TimeoutMs)))),
        ApiRoute.Command<AlterSchemaSettingsRequest, AlterSchemaSettingsResponse>((request, body) =>
            changes.AlterAsync(request, new(body.ChangeId, body.Action, body.Settings), body.TimeoutMs)),
    ];

    private static ApiRoute[] Payloads(SchemaConverter converter) =>
    [
        ApiRoute.Async<DecodePayloadsRequest>(async (request, body) =>
            request.Succeed(new DecodePayloadsResponse(await converter.DecodeAsync(request, body.Payloads)))),
        ApiRoute.Async<EncodePayloadsRequest>(async (request, body) =>
            request.Succeed(new EncodePayloadsResponse(await converter.EncodeAsync(request, body.Payloads)))),
    ];

    private static ApiRoute[] Backups(SchemaBackupService backups) =>
    [
        ApiRoute.Async<ExportSchemasRequest>(async (request, _) =>
            request.Succeed(new ExportSchemasResponse(await backups.ExportAsync(request)))),
        ApiRoute.Async<RestoreSchemasRequest>(async (request, body) => request.Succeed(new RestoreSchemasResponse(
            await backups.RestoreAsync(request, body.Part, body.ChecksOnly)))),
    ];
}
