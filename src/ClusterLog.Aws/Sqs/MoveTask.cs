using System.Globalization;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Gateways;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sqs;

/// <summary>A message move task and its actions. The tasks of a dead-letter queue are numbered, so two cannot start at once.</summary>
internal sealed record MoveTask(CatalogEntry Entry, Definition Definition)
{
    public const string Kind = "sqs.move";
    public const string Moved = "ApproximateNumberOfMessagesMoved";
    public const string ToMove = "ApproximateNumberOfMessagesToMove";
    public const string Rate = "MaxNumberOfMessagesPerSecond";
    private const int KeptMax = 10;

    public static readonly EntryCache<MoveTask> Cache = new(static (entry, definition) => new(entry, definition));

    public bool IsRunning => Definition.Get("Status") == "RUNNING";

    private long Sequence { get; } = long.Parse(Entry.Key.Name, CultureInfo.InvariantCulture);

    private string Handle => OpaqueText.Encode($"{Definition.Name}/{Sequence}");

    public static async Task<Reply?> StartAsync(AwsCall call)
    {
        var source = Find(call, Arn.QueueName(call.Input["SourceArn"]), AclOperation.Read);
        if (call.Input["DestinationArn"].Text is [_, ..] && Find(call, Arn.QueueName(call.Input["DestinationArn"]), AclOperation.Write) is var destination
            && (destination.Name == source.Name || destination.IsFifo != source.IsFifo))
        {
            throw AwsException.Invalid("The destination must be another queue of the same type as the source.");
        }

        var earlier = Of(call, source);
        if (earlier.Exists(static task => task.IsRunning))
        {
            throw AwsException.Invalid("There is already a task running. Only one active task is allowed for a source queue arn at a given time.");
        }

        Dictionary<string, string> attributes = new()
        {
            ["Status"] = "RUNNING",
            ["SourceArn"] = call.Arn("sqs", source.Name),
            ["DestinationArn"] = call.Input["DestinationArn"].Text ?? "",
            ["StartedTimestamp"] = $"{call.Now.ToUnixTimeMilliseconds()}",
            [Rate] = $"{call.Input[Rate].Number(1, 500)}",
            [Moved] = "0",
            [ToMove] = $"{(await call.Admin.Queues.CountAsync(source.Topic, call.Aborted)).Ready}",
        };
        var definition = new Definition(source.Name, attributes, []);

        // Numbers start at the queue's id, so the handle of an earlier queue's task cannot cancel this one.
        var queueId = call.Broker.FindSubscription(source.Topic)?.Version ?? 1;
        var sequence = earlier.FirstOrDefault()?.Sequence + 1 ?? queueId;
        var key = source.Entry.Key with { Kind = Kind, Name = $"{sequence}" };
        var entry = new CatalogEntry(key, definition.Encode()) { OwnerSubscription = source.Topic };

        // The job records its progress as this caller.
        call.Broker.Authorize(call.Lease.Caller, call.Request.Action, AclResourceType.Subscription, source.Topic, AclOperation.Alter);
        await call.ChangeAsync([CatalogChange.Put(entry, CatalogChange.Absent), .. earlier.Skip(KeptMax - 1).Select(static task => CatalogChange.Delete(task.Entry.Key))]);
        return new() { ["TaskHandle"] = new MoveTask(entry, definition).Handle };
    }

    public static async Task<Reply?> CancelAsync(AwsCall call)
    {
        var handle = call.Input["TaskHandle"].Required;
        var task = Of(call, Find(call, OpaqueText.Decode(handle)?.Split('/')[0] ?? "", AclOperation.Read)).Find(one => one.IsRunning && one.Handle == handle)
            ?? throw new AwsException("ResourceNotFoundException", "The task does not exist or is not running.", 404);
        await call.ChangeAsync(task.Definition.With(new() { ["Status"] = "CANCELLED" }).Replace(task.Entry));
        return new() { [Moved] = task.Number(Moved) };
    }

    public static Reply List(AwsCall call) => new()
    {
        ["Results"] = Of(call, Find(call, Arn.QueueName(call.Input["SourceArn"]), AclOperation.Describe))
            .Take(call.Input["MaxResults"].Number(1, KeptMax) ?? 1).Select(static task => task.Describe()),
    };

    public long? Number(string attribute) => long.TryParse(Definition.Get(attribute), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static Queue Find(AwsCall call, string name, AclOperation right) =>
        Queue.Find(call, name, right) ?? throw new AwsException("ResourceNotFoundException", $"The queue {name} does not exist.", 404);

    private static List<MoveTask> Of(AwsCall call, Queue queue) =>
        [.. Cache.Get(call.Catalog.List(Kind, AclResourceType.Subscription, queue.Topic)).OrderByDescending(static task => task.Sequence)];

    private Reply Describe()
    {
        var reply = new Reply { ["TaskHandle"] = IsRunning ? Handle : null };
        foreach (var (name, value) in Definition.Attributes.Where(static one => one.Value != ""))
        {
            reply[name] = Number(name) ?? (object)value;
        }

        return reply;
    }
}
