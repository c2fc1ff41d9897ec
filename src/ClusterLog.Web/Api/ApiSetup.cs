using System.Text.Json.Nodes;
using ClusterLog.Gateways.Responses;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;

namespace ClusterLog.Web.Api;

/// <summary>Registers the routes under /api/v1 and their OpenAPI description.</summary>
internal static class ApiSetup
{
    public const string Root = "/api/v1";

    /// <summary>The records that the API and the console are reading or sending.</summary>
    private static readonly MemoryShare Responses = new(128 << 20, BytesMin: 16 << 20);

    public static void AddServices(IServiceCollection services)
    {
        services.AddSingleton<JsonBodies>();
        services.AddSingleton(static provider =>
            new ResponseBudget(Responses.Bytes, provider.GetRequiredService<TimeProvider>()));
        services.ConfigureHttpJsonOptions(static json => ApiJson.Configure(json.SerializerOptions));
        services.AddHttpContextAccessor().AddOptions<JsonOptions>().Configure<IHttpContextAccessor>(
            static (json, requests) => RequestNames.AddTo(json.SerializerOptions, requests));
        services.Configure<RouteHandlerOptions>(static handlers => handlers.ThrowOnBadRequest = true);
        services.AddOpenApi(static openApi =>
        {
            openApi.ShouldInclude = static route => $"/{route.RelativePath}".StartsWith(Root, StringComparison.Ordinal);
            openApi.CreateSchemaReferenceId = static type =>
                ApiJson.SchemaOf(type.Type, type.Options) is null ? OpenApiOptions.CreateDefaultSchemaReferenceId(type) : null;
            openApi.AddSchemaTransformer(DescribeConvertedAsync).AddDocumentTransformer(DescribeDocumentAsync);
        });
    }

    public static void Map(WebApplication application)
    {
        application.UseMiddleware<ApiRequests>();
        application.MapOpenApi();
        var api = application.MapGroup(Root);
        TopicRoutes.Map(api);
        RecordRoutes.Map(api);
        SearchRoutes.Map(api);
        SearchRoutes.MapDownload(application);
        RecordIdRoutes.Map(api);
        DelayRoutes.Map(api);
        SubscriptionRoutes.Map(api);
        SnapshotRoutes.Map(api);
        QueueAdminRoutes.Map(api);
        QueueRoutes.Map(api);
        DeadLetterRoutes.Map(api);
        RoutingRoutes.Map(api);
        FlowRoutes.Map(api);
        PushRoutes.Map(api);
        OperationsRoutes.Map(api);
        AccessKeyRoutes.Map(api);
        GroupRoutes.Map(api);
        ClusterRoutes.Map(api);
        ConnectionRoutes.Map(api);
        ChannelRoutes.Map(api);
        SecurityRoutes.Map(api);
        TenantRoutes.Map(api);
        LinkRoutes.Map(api);
    }

    // The generator knows nothing about types with custom converters.
    private static Task DescribeConvertedAsync(OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken cancellationToken)
    {
        var type = context.JsonTypeInfo;
        schema.Type = ApiJson.SchemaOf(type.Type, type.Options) ?? schema.Type;
        if (type.Type == typeof(BinaryPayload))
        {
            schema.Format = "byte";
        }

        // Generated clients must accept fields that later versions add.
        schema.AdditionalPropertiesAllowed = true;
        if (type.Type.IsEnum)
        {
            schema.Enum = [.. Require.NamesOf(type.Type).Select(static name => (JsonNode)name)];
        }
        else if (type.ElementType is { } element && Nullable.GetUnderlyingType(type.Type) is null && ApiJson.SchemaOf(element, type.Options) is { } inner)
        {
            var item = new OpenApiSchema { Type = inner };
            _ = type.KeyType is null ? schema.Items = item : schema.AdditionalProperties = item;
        }

        return Task.CompletedTask;
    }

    private static Task DescribeDocumentAsync(OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.Info = new() { Title = "ClusterLog HTTP API", Version = "1" };
        document.Security = [[]];
        foreach (var scheme in (string[])["basic", "bearer"])
        {
            document.AddComponent(scheme, new OpenApiSecurityScheme { Type = SecuritySchemeType.Http, Scheme = scheme });
            document.Security.Add(new() { [new(scheme, document)] = [] });
        }

        var problem = new OpenApiResponse
        {
            Description = "Problem details. 429 and 503 have a Retry-After header.",
            Content = new Dictionary<string, OpenApiMediaType> { [Problem.ContentType] = new() { Schema = new OpenApiSchemaReference(nameof(Problem), document) } },
        };
        foreach (var (pattern, path) in document.Paths)
        {
            foreach (var operation in path.Operations!.Values)
            {
                operation.Responses!["default"] = problem;
                RequestNames.Describe(operation, pattern);
            }
        }

        return Task.CompletedTask;
    }
}
