using System.Text.Json.Nodes;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Exchanges, bindings, SNS topics and SNS subscriptions.</summary>
internal static class RoutingRoutes
{
    private const int NoContent = StatusCodes.Status204NoContent;

    public static void Map(IEndpointRouteBuilder api)
    {
        MapAmqp(api.MapGroup("").WithTags("AMQP routing"));
        MapSns(api.MapGroup("/sns").WithTags("SNS"));
    }

    private static void MapAmqp(RouteGroupBuilder amqp)
    {
        amqp.MapGet("/exchanges", static (ApiCall call, int? limit, string? cursor, string? vhost) =>
                ListAsync<ExchangeDefinition>(call, new(limit, cursor), one => IsIn(vhost, one.VirtualHost)))
            .Named("listExchanges", "List exchanges, without the built-in ones");
        amqp.MapPost("/exchanges", static (ApiCall call, NewExchange body) => CreateAsync(call, body.ToDefinition()))
            .Named("createExchange", "Create an exchange, unless an equal one exists");
        amqp.MapDelete("/exchanges/{exchange}", DeleteExchangeAsync)
            .Named("deleteExchange", "Delete an exchange and its bindings").Produces(NoContent);
        amqp.MapPost("/exchanges/{exchange}/publish", RoutedPublishing.ToExchangeAsync)
            .Named("publishToExchange", "Publish a message through an exchange");
        amqp.MapGet("/bindings", ListBindingsAsync)
            .Named("listBindings", "List bindings, or those of one source exchange or one queue");
        amqp.MapPost("/bindings", static (ApiCall call, BindingFields body) => CreateAsync(call, body.ToDefinition()))
            .Named("createBinding", "Bind a queue or an exchange to an exchange");
        amqp.MapPost("/bindings/remove", static (ApiCall call, BindingFields body) =>
                DeleteAsync(call, body.ToDefinition()))
            .Named("deleteBinding", "Delete the binding with exactly these fields").Produces(NoContent);
    }

    private static void MapSns(RouteGroupBuilder sns)
    {
        sns.MapGet("/topics", static (ApiCall call, int? limit, string? cursor) =>
                ListAsync<SnsTopicDefinition>(call, new(limit, cursor), static _ => true))
            .Named("listSnsTopics", "List SNS topics");
        sns.MapPost("/topics", static (ApiCall call, NewSnsTopic body) => CreateAsync(call, body.ToDefinition()))
            .Named("createSnsTopic", "Create an SNS topic, unless an equal one exists");
        sns.MapDelete("/topics/{name}", static (ApiCall call, string name) =>
                DeleteAsync(call, new SnsTopicDefinition(name)))
            .Named("deleteSnsTopic", "Delete an SNS topic and its subscriptions").Produces(NoContent);
        sns.MapPost("/topics/{name}/publish", RoutedPublishing.ToSnsTopicAsync)
            .Named("publishToSnsTopic", "Publish a message through an SNS topic");
        sns.MapGet("/subscriptions", static (ApiCall call, int? limit, string? cursor, string? topic, string? queue) =>
                ListAsync<SnsSubscriptionDefinition>(
                    call, new(limit, cursor), one => IsIn(topic, one.Topic) && IsIn(queue, one.Queue)))
            .Named("listSnsSubscriptions", "List SNS subscriptions, or those of one topic or one queue");
        sns.MapPost("/subscriptions", SubscribeAsync)
            .Named("createSnsSubscription", "Subscribe a queue to an SNS topic");
        sns.MapDelete("/topics/{name}/subscriptions/{id}", UnsubscribeAsync)
            .Named("deleteSnsSubscription", "Delete an SNS subscription").Produces(NoContent);
    }

    private static bool IsIn(string? filter, string? value) => filter is null || filter == value;

    private static Task<Page<BindingDefinition>> ListBindingsAsync(
        ApiCall call, int? limit, string? cursor, string? vhost, string? source, string? queue) =>
        ListAsync<BindingDefinition>(call, new(limit, cursor), one =>
            IsIn(vhost, one.VirtualHost)
            && IsIn(source, one.Source)
            && IsIn(queue, one.ToExchange ? null : one.Destination));

    private static async Task<Page<T>> ListAsync<T>(ApiCall call, PageQuery page, Func<T, bool> includes)
        where T : RouteDefinition
    {
        var routes = (await call.Admin.Routes.ListAsync(call.Aborted)).OfType<T>().Where(includes);
        return page.Of(routes, static route => $"{route.StoredKey ?? route.Key}");
    }

    private static async Task<T> CreateAsync<T>(ApiCall call, T route)
        where T : RouteDefinition
    {
        RememberNames(call, route);
        await call.Admin.Routes.CreateAsync(route, call.Aborted);
        return route;
    }

    private static Task<SnsSubscriptionDefinition> SubscribeAsync(ApiCall call, NewSnsSubscription body)
    {
        var subscription = SnsSubscriptionDefinition.ToQueue(body.Topic, body.Queue);
        return CreateAsync(call, subscription with { Attributes = Require.Settings(body.Attributes) });
    }

    private static Task<IResult> DeleteExchangeAsync(ApiCall call, string exchange, string? vhost, string? name) =>
        DeleteAsync(call, new ExchangeDefinition(RequestNames.NameIn(exchange, name), Type: "")
        {
            VirtualHost = vhost ?? QueueNames.DefaultVirtualHost,
        });

    private static async Task<IResult> UnsubscribeAsync(ApiCall call, string name, string id) => await DeleteAsync(
        call,
        (await call.Admin.Routes.ListAsync(call.Aborted)).OfType<SnsSubscriptionDefinition>()
            .FirstOrDefault(one => one.Topic == name && one.Id == id));

    private static async Task<IResult> DeleteAsync(ApiCall call, RouteDefinition? route)
    {
        RememberNames(call, route);
        return route is not null && await call.Admin.Routes.DeleteAsync(route, call.Aborted)
            ? TypedResults.NoContent()
            : new Problem(
                StatusCodes.Status404NotFound, "UnknownRoute", "The route does not exist, or you may not describe it.");
    }

    /// <summary>Checks the AMQP names, and lets the broker's errors show them in place of their stored names.</summary>
    private static void RememberNames(ApiCall call, RouteDefinition? route)
    {
        QueueName[] names = route switch
        {
            ExchangeDefinition exchange => [new(exchange.Name, exchange.VirtualHost)],
            BindingDefinition one => [new(one.Source, one.VirtualHost), new(one.Destination, one.VirtualHost)],
            _ => [],
        };
        Array.ForEach(names, name => call.Names.Translator.Resolve(name.Name, name.VirtualHost));
    }

    // NeedsRepair is ignored here and below, so that a listed route can be posted unchanged.
    internal sealed record NewExchange(
        string Name,
        string Type,
        string? VirtualHost = null,
        bool? Durable = null,
        bool? AutoDelete = null,
        bool? Internal = null,
        string? AlternateExchange = null,
        Dictionary<string, JsonNode?>? Arguments = null,
        bool? NeedsRepair = null)
    {
        public ExchangeDefinition ToDefinition() => new(Name, Type)
        {
            VirtualHost = VirtualHost ?? QueueNames.DefaultVirtualHost,
            Durable = Durable ?? true,
            AutoDelete = AutoDelete ?? false,
            Internal = Internal ?? false,
            AlternateExchange = AlternateExchange,
            Arguments = Arguments ?? [],
        };
    }

    internal sealed record BindingFields(
        string Source,
        string Destination,
        string? VirtualHost = null,
        bool? ToExchange = null,
        string? RoutingKey = null,
        Dictionary<string, JsonNode?>? Arguments = null,
        bool? NeedsRepair = null)
    {
        public BindingDefinition ToDefinition() => new(Source, Destination)
        {
            VirtualHost = VirtualHost ?? QueueNames.DefaultVirtualHost,
            ToExchange = ToExchange ?? false,
            RoutingKey = RoutingKey ?? "",
            Arguments = Arguments ?? [],
        };
    }

    internal sealed record NewSnsTopic(
        string Name,
        Dictionary<string, ScalarText>? Attributes = null,
        Dictionary<string, ScalarText>? Tags = null,
        bool? NeedsRepair = null)
    {
        public SnsTopicDefinition ToDefinition() =>
            new(Name) { Attributes = Require.Settings(Attributes), Tags = Require.Settings(Tags) };
    }

    internal sealed record NewSnsSubscription(
        string Topic, string Queue, Dictionary<string, ScalarText>? Attributes = null);
}
