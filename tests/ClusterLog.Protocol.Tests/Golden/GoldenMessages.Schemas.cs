using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Protocol.Tests.Golden;

internal static partial class GoldenMessages
{
    private static GoldenMessage[] Schemas()
    {
        byte[] one = [1];
        var schema = new SchemaDefinition(
            SchemaFormat.Protobuf, "t") { References = [new("n", "r", 2)], Metadata = "{}" };
        var version = new SubjectVersion("s", 3, 4, default, schema) { IsDeleted = true };
        var settings = new SchemaSettings(
            "s", new() { Compatibility = SchemaCompatibility.Full, Normalize = true }, SchemaMode.Import);
        var converted = new ConvertedPayload(ErrorCode.InvalidArgument, "m")
        {
            Data = one, SchemaId = 4, Format = SchemaFormat.Json, Subject = "s", Version = 3,
        };
        var packed = new PackedSchema(4, default, SchemaFormat.Protobuf, schema.References, [default], 6, 7, one);
        var archive = new SchemaArchive(9, 2, [packed], [new("s", 3, 4, true)], [settings], [new(5, default)]);
        var query = new SchemaQuery
        {
            Subject = "s", SubjectPrefix = "p", Id = 4, Deleted = DeletedSchemas.Only, LatestOnly = true, Offset = 7,
        };
        return
        [
            .. Pair(new RegisterSchemaRequest("s", schema, true, 4, 3, 9), new RegisterSchemaResponse(version)),
            .. Pair(new GetSchemaRequest(4, default, null, -1, true, "f"), new GetSchemaResponse(version)),
            .. Pair(new LookupSchemaRequest("s", schema, true, false, "f"), new LookupSchemaResponse(version)),
            .. Pair(
                new CheckSchemaRequest("s", schema, null, SchemaCompatibility.Full), new CheckSchemaResponse(["p"])),
            .. Pair(new ListSchemasRequest(query, 3, "a", 1), new ListSchemasResponse([version], true)),
            .. Pair(new DeleteSchemasRequest(8, "s", 3, true, 9), new DeleteSchemasResponse([3])),
            .. Pair(new GetSchemaSettingsRequest("s"), new GetSchemaSettingsResponse(settings, settings)),
            .. Pair(
                new AlterSchemaSettingsRequest(8, SchemaSettingsAction.SetMode, settings, 9),
                new AlterSchemaSettingsResponse()),
            .. Pair(new DecodePayloadsRequest([new(one)]), new DecodePayloadsResponse([converted])),
            .. Pair(
                new EncodePayloadsRequest([new(one) { Subject = "s", MessageName = "m" }]),
                new EncodePayloadsResponse([converted])),
            .. Pair(new ExportSchemasRequest(), new ExportSchemasResponse(archive)),
            .. Pair(new RestoreSchemasRequest(archive, true), new RestoreSchemasResponse(["c"])),
            new GoldenRequest<RegisterSchemaRequest>(
                "RegisterSchemaRequest.Guid", 185, new("s", schema, true, 4, 3, 9) { ImportedGuid = Guid.AllBitsSet }),
            new GoldenResponse<ErrorBody>(
                "ErrorBody.Leader.Violations",
                null,
                12,
                new("m", 0) { Leader = new(-1, 0, "", 0), Violations = [new(2, 3, "r")] },
                ErrorCode.InvalidBatch),
            new GoldenResponse<ErrorBody>(
                "ErrorBody.Leader.Violations.Limits",
                null,
                12,
                new("m", 0) { Leader = new(-1, 0, "", 0), Limits = new(9, true, 1, 2) },
                ErrorCode.InvalidBatch),
            new GoldenRequest<RestoreClusterRequest>(
                "RestoreClusterRequest.Schemas", 60, new(7, new(one), ["t"], "u", 3, true) { RestoresSchemas = true }),
            new GoldenRequest<RestoreClusterRequest>(
                "RestoreClusterRequest.Schemas.Ends",
                60,
                new(7, new(one), ["t"], "u", 3, true) { RestoresSchemas = true, Ends = [new([5])] }),
        ];
    }

    private static GoldenMessage[] Pair<TRequest, TResponse>(TRequest request, TResponse response)
        where TRequest : IRequest<TRequest>
        where TResponse : IWireFields<TResponse> =>
    [
        new GoldenRequest<TRequest>(typeof(TRequest).Name, (uint)TRequest.Api, request),
        Response(TRequest.Api, (uint)TRequest.Api, response),
    ];
}
