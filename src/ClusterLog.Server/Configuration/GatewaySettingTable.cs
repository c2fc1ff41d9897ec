namespace ClusterLog.Server.Configuration;

/// <summary>The settings of the gateways and of push subscriptions.</summary>
internal static class GatewaySettingTable
{
    public static IEnumerable<Setting> All() => [.. Amqp(), .. OtherListeners(), .. Shared()];

    private static Setting[] Amqp() =>
    [
        Setting.Address("Amqp.Listen", "--amqp-listen", "Listen address for AMQP 0-9-1 clients. Set it on every broker.",
            o => o.Amqp.Listen, (o, v) => o.Amqp.Listen = v) with { DefaultText = "no listener" },
        Setting.Number("Amqp.ConnectionsMax", null, "Maximum AMQP connections. Further ones are closed.",
            o => o.Amqp.ConnectionsMax, (o, v) => o.Amqp.ConnectionsMax = v),
        Setting.SmallBytes("Amqp.MessageBytesMax",
            "Maximum size of a message's body, as RabbitMQ's max_message_size. A larger one closes its channel. "
            + "Unless it is set, a Limits.RecordBytesMax below 1 MiB or above 16 MiB applies instead.",
            o => o.Amqp.EffectiveMessageBytesMax(o.Limits), (o, v) => o.Amqp.MessageBytesMax = v),
        Setting.Number("Amqp.DefaultDeliveryLimit", null,
            "The x-delivery-limit of new quorum queues that have none, or -1 for no limit. RabbitMQ's default is 20. "
            + "Set it on every broker.",
            o => o.Amqp.DefaultDeliveryLimit, (o, v) => o.Amqp.DefaultDeliveryLimit = v),
        Setting.Address("Amqp.Management.Listen", "--amqp-management-listen",
            "Listen address for RabbitMQ's management HTTP API. Clients expect port 15672, or 15671 with TLS.",
            o => o.Amqp.Management.Listen, (o, v) => o.Amqp.Management.Listen = v) with { DefaultText = "no listener" },
        Setting.Number("Amqp.Management.ConnectionsMax", null,
            "Maximum connections to RabbitMQ's management API. Further ones are closed.",
            o => o.Amqp.Management.ConnectionsMax, (o, v) => o.Amqp.Management.ConnectionsMax = v),
        Setting.Time("Amqp.ConsumerTimeout", null,
            "Closes a channel that leaves a delivery unacknowledged for this long, unless its queue or consumer sets a "
            + "timeout. 0 is no limit. RabbitMQ's consumer_timeout is 30 min.",
            o => o.Amqp.ConsumerTimeout, (o, v) => o.Amqp.ConsumerTimeout = v),
    ];

    private static Setting[] OtherListeners() =>
    [
        Setting.Address("Aws.Listen", "--aws-listen",
            "Listen address for SQS, SNS and Kinesis clients. Set it on every broker.",
            o => o.Aws.Listen, (o, v) => o.Aws.Listen = v) with { DefaultText = "no listener" },
        Setting.Number("Aws.ConnectionsMax", null, "Maximum SQS, SNS and Kinesis connections. Further ones are closed.",
            o => o.Aws.ConnectionsMax, (o, v) => o.Aws.ConnectionsMax = v),
        Setting.Text("Aws.Region", null, "The region in ARNs for unsigned requests.", o => o.Aws.Region, (o, v) => o.Aws.Region = v),
        Setting.Text("Aws.AccountId", null, "The account in ARNs and queue URLs.", o => o.Aws.AccountId, (o, v) => o.Aws.AccountId = v),
        Setting.Text("Aws.PublicUrl", null, "The start of queue URLs, for use behind a proxy.",
            o => o.Aws.PublicUrl, (o, v) => o.Aws.PublicUrl = v) with { DefaultText = "the request's scheme and host" },
        Setting.Text("Aws.SigningCertUrl", "--sns-certificate-url",
            "The address of the SQS and SNS listener from which validators fetch the certificates of SNS envelopes.",
            o => o.Aws.SigningCertUrl, (o, v) => o.Aws.SigningCertUrl = v) with { DefaultText = "AWS's host" },
        Setting.Address("SchemaRegistry.Listen", "--schema-registry-listen",
            "Listen address for the schema registry's REST API. Clients expect port 8081.",
            o => o.SchemaRegistry.Listen, (o, v) => o.SchemaRegistry.Listen = v) with { DefaultText = "no listener" },
        Setting.Number("SchemaRegistry.ConnectionsMax", null,
            "Maximum connections to the schema registry's REST API. Further ones are closed.",
            o => o.SchemaRegistry.ConnectionsMax, (o, v) => o.SchemaRegistry.ConnectionsMax = v),
        Setting.Address("Redis.Listen", "--redis-listen", "Listen address for Redis clients. They expect port 6379.",
            o => o.Redis.Listen, (o, v) => o.Redis.Listen = v) with { DefaultText = "no listener" },
        Setting.Number("Redis.ConnectionsMax", null, "Maximum Redis connections. Further ones are closed.",
            o => o.Redis.ConnectionsMax, (o, v) => o.Redis.ConnectionsMax = v),
        Setting.Address("PubSub.Listen", "--pubsub-listen", "Listen address for Google Pub/Sub clients (gRPC).",
            o => o.PubSub.Listen, (o, v) => o.PubSub.Listen = v) with { DefaultText = "no listener" },
        Setting.Number("PubSub.ConnectionsMax", null, "Maximum Google Pub/Sub connections. Further ones are closed.",
            o => o.PubSub.ConnectionsMax, (o, v) => o.PubSub.ConnectionsMax = v),
        Setting.Text("PubSub.DefaultProject", "--pubsub-project",
            "The Google Pub/Sub project whose names are stored without a prefix. Set it on every broker.",
            o => o.PubSub.DefaultProject, (o, v) => o.PubSub.DefaultProject = v),
    ];

    private static Setting[] Shared() =>
    [
        Setting.Number("Gateways.ClientsMax", null,
            "Maximum pairs of user and address that the gateways and push serve at once.",
            o => o.Gateways.ClientsMax, (o, v) => o.Gateways.ClientsMax = v),
        Setting.Time("Gateways.RequestTimeout", null, "How long the gateways retry while brokers are unavailable.",
            o => o.Gateways.RequestTimeout, (o, v) => o.Gateways.RequestTimeout = v),
        Setting.Text("Push.AllowedDestinations", "--push-allow",
            "Comma-separated addresses, CIDR networks and public host names that push subscriptions may reach. Set it on every broker.",
            o => o.Push.AllowedDestinations, (o, v) => o.Push.AllowedDestinations = v) with { DefaultText = "none: push is off" },
        Setting.Text("Links.AllowedSources", "--link-allow",
            "Comma-separated addresses, CIDR networks and host names that links may copy from. Set it on every broker.",
            o => o.Links.AllowedSources, (o, v) => o.Links.AllowedSources = v) with { DefaultText = "none" },
        Setting.Time("Links.OldCopyRetention", null,
            "Maximum age of a link's old copies of deleted topics; 0 for no limit. Set it on every broker.",
            o => o.Links.OldCopyRetention, (o, v) => o.Links.OldCopyRetention = v),
    ];
}
