using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using static ClusterLog.Client.Provisioning.Syntax.Diagnostics;

namespace ClusterLog.Client.Provisioning.Declarations;

/// <summary>Reads exchanges, bindings, SNS topics and SNS subscriptions.</summary>
internal static class RouteReader
{
    public static string[] ExchangeKeys { get; } =
        ["name", "type", "vhost", "durable", "autoDelete", "internal", "alternateExchange", "arguments"];

    public static string[] BindingKeys { get; } =
        ["exchange", "queue", "toExchange", "routingKey", "vhost", "arguments"];

    public static string[] SnsTopicKeys { get; } = ["name", "attributes", "tags"];

    public static string[] SnsKeys { get; } = ["topic", "queue", "attributes"];

    public static void ReadExchange(Fields fields, DeclarationSet set)
    {
        var name = fields.Required("name");
        var exchange = new ExchangeDefinition(name ?? "", fields.Choice("type", [.. ExchangeTypes.All]) ?? "direct")
        {
            VirtualHost = fields.Text("vhost") ?? QueueNames.DefaultVirtualHost,
            Durable = fields.Flag("durable") ?? true,
            AutoDelete = fields.Flag("autoDelete") ?? false,
            Internal = fields.Flag("internal") ?? false,
            AlternateExchange = fields.Text("alternateExchange"),
            ArgumentTable = ReadArguments(fields),
        };
        Add(fields, set, name is null ? null : exchange);
    }

    public static void ReadBinding(Fields fields, DeclarationSet set)
    {
        var (source, queue, exchange) = (fields.Required("exchange"), fields.Text("queue"), fields.Text("toExchange"));
        if (fields.Has("queue") == fields.Has("toExchange"))
        {
            fields.Error("toExchange", "give either 'queue' or 'toExchange'");
        }

        var binding = new BindingDefinition(source ?? "", queue ?? exchange ?? "")
        {
            VirtualHost = fields.Text("vhost") ?? QueueNames.DefaultVirtualHost,
            ToExchange = queue is null,
            RoutingKey = fields.Text("routingKey") ?? string.Empty,
            ArgumentTable = ReadArguments(fields),
        };
        Add(fields, set, source is null || (queue ?? exchange) is null ? null : binding);
    }

    public static void ReadSnsTopic(Fields fields, DeclarationSet set)
    {
        var name = fields.Required("name");
        var topic = new SnsTopicDefinition(name ?? "")
        {
            Attributes = ReadAttributes(fields, AwsAttributes.OfTopics, SnsValue.IsFifo(name ?? "")),
            Tags = fields.Attributes("tags"),
        };
        Add(fields, set, name is null ? null : topic);
    }

    public static void ReadSnsSubscription(Fields fields, DeclarationSet set)
    {
        var (topic, queue) = (fields.Required("topic"), fields.Required("queue"));
        var attributes = ReadAttributes(fields, AwsAttributes.OfSubscriptions, isFifo: false);
        var subscription = SnsSubscriptionDefinition.ToQueue(topic ?? "", queue ?? "") with { Attributes = attributes };
        Add(fields, set, topic is null || queue is null ? null : subscription);
    }

    /// <summary>The valid attributes of an SQS queue or an SNS route, in their stored form.</summary>
    public static Dictionary<string, string> ReadAttributes(
        Fields fields, IReadOnlyDictionary<string, AwsAttribute> table, bool isFifo)
    {
        var attributes = new Dictionary<string, string>();
        foreach (var (name, text) in fields.Attributes("attributes"))
        {
            try
            {
                var attribute = table.GetValueOrDefault(name)
                    ?? throw new FormatException($"it is unknown{Suggest(name, table.Keys)}");
                if (isFifo || !attribute.IsFifoOnly)
                {
                    attributes[name] =
                        attribute.Normalize(text) ?? throw new FormatException($"{Quote(text)} is not a valid value");
                }
                else if (!text.Equals("false", StringComparison.OrdinalIgnoreCase))
                {
                    throw new FormatException("it needs a name that ends in .fifo");
                }
            }
            catch (FormatException error)
            {
                fields.Error($"attributes/{name}", $"attribute {Quote(name)}: {error.Message}");
            }
        }

        return attributes;
    }

    private static BindingArguments ReadArguments(Fields fields)
    {
        try
        {
            return BindingArguments.Of(fields.Arguments("arguments"));
        }
        catch (ArgumentException error)
        {
            fields.Error("arguments", error.Message);
            return BindingArguments.Empty;
        }
    }

    private static void Add(Fields fields, DeclarationSet set, RouteDefinition? route)
    {
        if (route is null)
        {
            return;
        }

        try
        {
            route.Validate();
        }
        catch (FormatException error)
        {
            fields.Error(fields.Origin.At, error.Message);
        }

        // The key of a binding covers all of its properties, so a repetition cannot differ.
        if (route is not BindingDefinition || !set.Routes.ContainsKey(route.Key))
        {
            set.Add(set.Routes, route.Key, new(fields.Origin, route), static one => one.Origin);
        }
    }
}
