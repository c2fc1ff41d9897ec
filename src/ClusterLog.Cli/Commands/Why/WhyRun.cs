using ClusterLog.Cli.Delivery;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>The arguments of `why`.</summary>
/// <param name="Name">As it was typed, which is how groups and routes know it.</param>
/// <param name="StoredName">The subscription that it stands for.</param>
internal sealed record WhyQuestion(string Name, string StoredName)
{
    public string? VirtualHost { get; init; }

    public bool IsGroup { get; init; }

    public RecordPosition? Position { get; init; }

    public string? Exchange { get; init; }

    public string? RoutingKey { get; init; }

    public string? SnsTopic { get; init; }

    public bool IsAboutRoutes => Exchange is not null || SnsTopic is not null;
}

/// <summary>One run of `why`: finds what the name stands for, reads its facts, and has them explained.</summary>
internal sealed class WhyRun(ClusterLogClient client, WhyQuestion question, CancellationToken cancellationToken)
{
    private readonly Explanation _answer = new();

    private FactReader Reader => field ??= new(client, _answer, cancellationToken);

    public async Task<WhyJson> AnswerAsync()
    {
        var admin = client.Admin;
        var position = question.Position;
        if (!question.IsGroup
            && await FindAsync(admin.DescribeSubscriptionAsync(question.StoredName, cancellationToken)) is { } queue)
        {
            var facts = await new QueueFactReader(client, _answer, cancellationToken).ReadAsync(queue, position);
            if (question.IsAboutRoutes)
            {
                await ExplainRoutesAsync(queue);
            }

            QueueReasons.Explain(facts, _answer);
            return WhyJson.From(queue.Name, "subscription", position, _answer);
        }

        if (await FindAsync(admin.DescribeGroupAsync(question.Name, cancellationToken)) is { } group)
        {
            if (question.IsAboutRoutes)
            {
                throw new UsageException("--exchange and --sns-topic are for queues, and this is a consumer group.");
            }

            new GroupReasons(await Reader.ReadGroupAsync(group, position), group, _answer).Explain();
            return WhyJson.From(group.Name, "group", position, _answer);
        }

        await ExplainInvisibleAsync();
        return WhyJson.From(question.Name, question.IsGroup ? "group" : null, position, _answer);
    }

    /// <summary>Null if it does not exist, or the caller may not describe it.</summary>
    private static async Task<T?> FindAsync<T>(Task<T> describing)
        where T : class
    {
        try
        {
            return await describing;
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownSubscription or ErrorCode.UnknownGroup
            or ErrorCode.AccessDenied or ErrorCode.InvalidArgument)
        {
            return null;
        }
    }

    private async Task ExplainRoutesAsync(SubscriptionDescription subscription)
    {
        var admin = client.Admin;
        var catalog = await Reader.TryAsync("The routes", () => admin.Routes.ReadAllAsync(cancellationToken));
        if (catalog is null)
        {
            return;
        }

        var (name, virtualHost) = QueueName.Split(question.Name, question.VirtualHost);
        var queue = QueueName.Create(name, virtualHost);
        if (name == subscription.Name)
        {
            // A stored name may have been typed, and bindings have given names.
            var names = await Reader.TryAsync("Its given name", () => admin.Queues.ListNamesAsync(cancellationToken));
            queue = names?.GetValueOrDefault(name) ?? queue;
        }

        var routes = new RouteReasons(catalog, queue, subscription.Topic, _answer);
        if (question.Exchange is { } exchange)
        {
            routes.ExplainExchange(exchange, question.RoutingKey);
        }

        if (question.SnsTopic is { } topic)
        {
            routes.ExplainSnsTopic(topic);
        }
    }

    /// <summary>Rights are checked by name, so the answer does not reveal whether a hidden resource exists.</summary>
    private async Task ExplainInvisibleAsync()
    {
        List<(AclResourceType, string)> resources = [(AclResourceType.Group, question.Name)];
        if (!question.IsGroup)
        {
            resources.Insert(0, (AclResourceType.Subscription, question.StoredName));
        }

        if (question.Position is { } position)
        {
            resources.Add((AclResourceType.Topic, position.Topic));
        }

        if (await Reader.FindMissingRightsAsync(resources) is not [_, ..] missing)
        {
            var what = question.IsGroup ? "consumer group" : "queue, subscription or consumer group";
            throw new ClusterLogException(
                question.IsGroup ? ErrorCode.UnknownGroup : ErrorCode.UnknownSubscription,
                $"There is no {what} '{PrintableText.Shorten(question.Name)}' that this login may describe. "
                + "A group exists once a consumer has joined it.");
        }

        CommonReasons.AddMissingRights(missing, _answer);
        _answer.Unchecked.Add("Everything else: this login sees no queue or group of that name, which need not exist.");
    }
}
