using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Registers the consumers of enhanced fan-out. As in Kinesis, a consumer has no stored position.</summary>
internal static class ConsumerActions
{
    private const int ConsumersMax = KinesisDefinition.ConsumersMax;
    private const int PageSizeMax = 100;

    public static async Task<Reply?> RegisterAsync(AwsCall call)
    {
        var (stream, name) = (await DataStream.OfAsync(call, AclOperation.Read), call.Input["ConsumerName"].NewName());
        var (key, catalog) = (KinesisResource.KeyOf(stream.Name, name), call.Catalog);
        if (catalog.Find(key) is not null)
        {
            throw KinesisErrors.InUse(
                $"Consumer {name} under stream {stream.Name} already exists for account {call.Names.AccountId}.");
        }

        if (KinesisResource.Consumers(catalog, stream.Name).Count() >= ConsumersMax)
        {
            throw KinesisErrors.OverLimit($"Stream {stream.Name} already has {ConsumersMax} consumers.");
        }

        var consumer = KinesisResource.New(key, call.Now);
        await call.ChangeAsync(consumer.Replace(TagActions.Add(consumer.Definition, call.Input["Tags"])));
        return new() { ["Consumer"] = Describe(call, stream, consumer) };
    }

    public static async Task DeregisterAsync(AwsCall call)
    {
        var (_, consumer) = await FindAsync(call);
        await call.ChangeAsync(CatalogChange.Delete(consumer.Key, consumer.Version));
    }

    public static async Task<Reply?> DescribeAsync(AwsCall call)
    {
        var (stream, consumer) = await FindAsync(call);
        var description = Describe(call, stream, consumer);
        description["StreamARN"] = stream.ArnFor(call);
        return new() { ["ConsumerDescription"] = description };
    }

    public static async Task<Reply?> ListAsync(AwsCall call)
    {
        var stream = await DataStream.OfAsync(call);
        stream.CheckCreationTime(call);
        return Page.Of(
            call,
            "Consumers",
            KinesisResource.Consumers(call.Catalog, stream.Name),
            call.Input["MaxResults"].PageSize(PageSizeMax),
            static consumer => consumer.Key.Name,
            consumer => Describe(call, stream, consumer));
    }

    /// <summary>The ARN ends with the creation time, so it does not name a later consumer of the same name.</summary>
    public static async Task<(DataStream Stream, KinesisResource Consumer)> OfArnAsync(
        AwsCall call, string arn, AclOperation right)
    {
        if (Arn.Resource(arn, "kinesis")?.Split('/', ':') is not ["stream", var name, "consumer", var given, var time])
        {
            throw NotFound(call, arn);
        }

        var stream = await DataStream.GetAsync(call, name, right);
        var consumer = KinesisResource.OfConsumer(call.Catalog, name, given);
        call.CheckTransport(consumer?.Policy, right);
        return consumer is not null && time == $"{consumer.Created.ToUnixTimeSeconds()}"
            ? (stream, consumer)
            : throw NotFound(call, arn);
    }

    public static AwsException NotFound(AwsCall call, string consumer) =>
        KinesisErrors.NotFound($"Consumer {consumer}, account {call.Names.AccountId} not found.");

    private static async Task<(DataStream Stream, KinesisResource Consumer)> FindAsync(AwsCall call)
    {
        var name = call.Input["ConsumerName"].Text;
        if (call.Input["ConsumerARN"].Text is { } arn)
        {
            var found = await OfArnAsync(call, arn, AclOperation.Describe);
            return (name ?? found.Consumer.Key.Name) == found.Consumer.Key.Name
                && (DataStream.NameIn(call.Input) ?? found.Stream.Name) == found.Stream.Name
                    ? found
                    : throw KinesisErrors.Invalid("ConsumerARN does not match StreamARN and ConsumerName.");
        }

        if (name is null || !call.Input["StreamARN"].IsPresent)
        {
            throw KinesisErrors.Invalid("The request needs a ConsumerARN, or a StreamARN and a ConsumerName.");
        }

        var stream = await DataStream.OfAsync(call);
        return (stream, KinesisResource.OfConsumer(call.Catalog, stream.Name, name) ?? throw NotFound(call, name));
    }

    private static Reply Describe(AwsCall call, DataStream stream, KinesisResource consumer) => new()
    {
        ["ConsumerName"] = consumer.Key.Name,
        ["ConsumerARN"] = $"{stream.ArnFor(call)}/consumer/{consumer.Key.Name}:{consumer.Created.ToUnixTimeSeconds()}",
        ["ConsumerStatus"] = "ACTIVE",
        ["ConsumerCreationTimestamp"] = consumer.Created,
    };
}
