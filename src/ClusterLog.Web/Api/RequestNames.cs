using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using Microsoft.OpenApi;

namespace ClusterLog.Web.Api;

/// <summary>
/// The queue names of one request. Handlers see only stored names: names in the path are resolved before they run, and
/// given names are added to the response as it is serialized.
/// </summary>
/// <param name="VirtualHost">The query parameter <c>vhost</c>, which applies to the path and the body.</param>
internal sealed record RequestNames(NameTranslator Translator, string? VirtualHost)
{
    private const string VirtualHostParameter = "vhost";

    /// <summary>Replaces the path segment <c>-</c>. No path can hold ".", ".." or a NUL character.</summary>
    private const string NameParameter = "name";

    private static readonly string[] PathParameters = ["topic", "subscription"];

    /// <summary>Names that are not translated, but can also be "." or "..".</summary>
    private static readonly string[] PlainParameters = ["group", "user", "role", "snapshot"];

    /// <summary>The routes that have queue names only in their body.</summary>
    private static readonly string[] BodyRoutes =
    [
        "createQueue", "createSubscription", "resetGroup", "addAcls", "removeAcls", "createSnapshot", "seekToSnapshot",
    ];

    /// <summary>The query parameters that a route takes for its queue names.</summary>
    public static string[] QueryParametersOf(string? pattern, string? operationId)
    {
        var hasQueue = PathParameters.Any(IsInPath);
        string[] host = hasQueue || BodyRoutes.Contains(operationId) ? [VirtualHostParameter] : [];
        return hasQueue || PlainParameters.Any(IsInPath) ? [.. host, NameParameter] : host;

        bool IsInPath(string name) => pattern?.Contains($"{{{name}}}", StringComparison.Ordinal) == true;
    }

    /// <summary>Replaces the given name among the route values by its stored name.</summary>
    public static RequestNames Resolve(HttpRequest request, NameTranslator translator)
    {
        var names = new RequestNames(translator, request.Query[VirtualHostParameter]);
        foreach (var parameter in PathParameters)
        {
            if (request.RouteValues[parameter] is string segment)
            {
                request.RouteValues[parameter] = names.Resolve(NameIn(segment, request.Query[NameParameter]));
            }
        }

        var plain = Array.FindAll(PlainParameters, request.RouteValues.ContainsKey);
        if (plain.Length > 0 && !PathParameters.Any(request.RouteValues.ContainsKey))
        {
            var parameter = Array.Find(plain, one => request.RouteValues[one] is "-") ?? plain[0];
            var segment = (string)request.RouteValues[parameter]!;
            request.RouteValues[parameter] = NameIn(segment, request.Query[NameParameter]);
        }

        return names;
    }

    /// <summary>The name in a path segment, or in the query parameter <c>name</c> that replaces it.</summary>
    public static string NameIn(string segment, string? name) => name is null || segment == "-"
        ? name ?? segment
        : throw new ArgumentException("With the query parameter 'name', the name in the path must be '-'.");

    public static void Describe(OpenApiOperation operation, string? pattern)
    {
        foreach (var name in QueryParametersOf(pattern, operation.OperationId))
        {
            operation.Parameters ??= [];
            operation.Parameters.Add(new OpenApiParameter
            {
                Name = name,
                In = ParameterLocation.Query,
                Schema = new OpenApiSchema { Type = JsonSchemaType.String },
                Description = name == NameParameter
                    ? "The name, if the path has '-' in its place."
                    : "The AMQP virtual host of the queues in the path and the body.",
            });
        }
    }

    /// <summary>Adds a field such as <c>givenTopic</c> beside each stored name, and translates error details.</summary>
    public static void AddTo(JsonSerializerOptions json, IHttpContextAccessor requests) =>
        json.TypeInfoResolver = json.TypeInfoResolver!.WithAddedModifier(type => AddGivenNames(type, requests));

    [return: NotNullIfNotNull(nameof(name))]
    public string? Resolve(string? name) => name is null ? null : ResolveOrKeep(name, Translator.Resolve);

    public string ResolveTopics(string topics) => ResolveOrKeep(topics, Translator.ResolveTopics);

    public Dictionary<string, string> Resolve(Dictionary<string, string> settings) =>
        Translator.Resolve(settings, VirtualHost);

    public AclEntry[] Resolve(AclEntry[] acls) => Array.ConvertAll(acls, acl => Translator.Resolve(acl, VirtualHost));

    private string ResolveOrKeep(string name, Func<string, string?, string> resolve)
    {
        try
        {
            return resolve(name, VirtualHost);
        }
        catch (ArgumentException) when (VirtualHost is null)
        {
            // No queue can have this name. It gets the same status as any other name that does not exist.
            return name;
        }
    }

    private static void AddGivenNames(JsonTypeInfo type, IHttpContextAccessor requests)
    {
        foreach (var property in type.Properties.ToArray())
        {
            if (property.PropertyType != typeof(string) || property.Get is not { } get)
            {
                continue;
            }

            if (type.Type == typeof(Problem) && property.Name == "detail")
            {
                property.Get = problem => Current()?.Show((string)get(problem)!) ?? get(problem);
            }
            else if (HoldsStoredName(type.Type, property.Name))
            {
                var given = type.CreateJsonPropertyInfo(typeof(QueueName), NameTranslator.GivenField(property.Name));
                given.Get = owner => get(owner) is string stored ? Current()?.Find(stored) : null;
                given.ShouldSerialize = static (_, name) => name is not null;
                type.Properties.Insert(type.Properties.IndexOf(property) + 1, given);
            }
        }

        NameTranslator? Current() => requests.HttpContext?.Features.Get<RequestNames>()?.Translator;
    }

    // Request bodies are nested in their route classes, and get no such fields.
    private static bool HoldsStoredName(Type type, string field) => field switch
    {
        "name" => type == typeof(TopicSummary)
            || type == typeof(TopicDescription)
            || type == typeof(SubscriptionDescription),
        "topic" or "subscription" or "resourceName" =>
            !type.IsNested && !type.IsAssignableTo(typeof(RouteDefinition)),
        _ => false,
    };
}
