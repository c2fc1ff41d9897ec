using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sqs;

/// <summary>The actions on message move tasks, which are redrive jobs that move the records of their queue.</summary>
internal static class MoveTask
{
    public const string Moved = "ApproximateNumberOfMessagesMoved";
    public const string ToMove = "ApproximateNumberOfMessagesToMove";
    public const string Rate = "MaxNumberOfMessagesPerSecond";
    public const int KeptMax = 10;

    public static async Task<Reply?> StartAsync(AwsCall call)
    {
        var source = Find(call, Arn.QueueName(call.Input["SourceArn"]), AclOperation.Read);
        var destination = call.Input["DestinationArn"].Text is [_, ..]
            ? Find(call, Arn.QueueName(call.Input["DestinationArn"]), AclOperation.Write)
            : null;
        if (destination is not null && (destination.Name == source.Name || destination.IsFifo != source.IsFifo))
        {
            throw AwsException.Invalid("The destination must be another queue of the same type as the source.");
        }

        if (LegacyMoveTask.Of(call, source).Exists(static task => task.IsRunning))
        {
            throw AlreadyRunning();
        }

        var options = new RedriveOptions
        {
            IsMove = true,
            Destination = destination?.Topic,
            Rate = call.Input[Rate].Number(1, 500),
        };
        call.Broker.Authorize(
            call.Lease.Caller, call.Request.Action, AclResourceType.Subscription, source.Topic, AclOperation.Alter);
        try
        {
            var handle = call.Broker.HasQueueModel
                ? HandleOf(source, await call.Admin.Redrives.StartAsync(source.Topic, options, call.Aborted))
                : await LegacyMoveTask.StartAsync(call, source, options.Rate);
            return new() { ["TaskHandle"] = handle };
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.QueueInUse)
        {
            throw AlreadyRunning();
        }

        static AwsException AlreadyRunning() => AwsException.Invalid(
            "There is already a task running. Only one active task is allowed for a source queue arn at a given time.");
    }

    public static async Task<Reply?> CancelAsync(AwsCall call)
    {
        var handle = call.Input["TaskHandle"].Required;
        var source = Find(call, OpaqueText.Decode(handle)?.Split('/')[0] ?? "", AclOperation.Read);
        if (LegacyMoveTask.Of(call, source).Find(task => task.IsRunning && task.Handle == handle) is { } legacy)
        {
            await call.ChangeAsync(legacy.Cancel());
            return new() { [Moved] = legacy.Number(Moved) };
        }

        var job = JobsOf(call, source)
            .FirstOrDefault(one => one.State <= RedriveState.Running && HandleOf(source, one) == handle)
            ?? throw new AwsException("ResourceNotFoundException", "The task does not exist or is not running.", 404);
        return new() { [Moved] = (await call.Admin.Redrives.CancelAsync(source.Topic, job.Id, call.Aborted)).Redriven };
    }

    public static Reply List(AwsCall call)
    {
        var source = Find(call, Arn.QueueName(call.Input["SourceArn"]), AclOperation.Describe);
        var tasks = JobsOf(call, source).Select(job => Describe(call, source, job))
            .Concat(LegacyMoveTask.Of(call, source).Select(static task => task.Describe()));
        return new() { ["Results"] = tasks.Take(call.Input["MaxResults"].Number(1, KeptMax) ?? 1) };
    }

    /// <summary>The reason that SQS gives for a failed task.</summary>
    public static string ReasonOf(ClusterLogException error) =>
        error.LacksSource ? "CouldNotDetermineMessageSource" : AwsException.From(error).Code(isSns: false);

    private static Queue Find(AwsCall call, string name, AclOperation right) =>
        Queue.Find(call, name, right)
            ?? throw new AwsException("ResourceNotFoundException", $"The queue {name} does not exist.", 404);

    private static IEnumerable<RedriveJob> JobsOf(AwsCall call, Queue queue) =>
        call.Catalog.List(StoredRedrive.Kind, AclResourceType.Subscription, queue.Topic)
            .Select(entry => CatalogFilter.Apply(call.Visible, call.Lease.User, entry))
            .Select(RedriveJob.Of).OfType<RedriveJob>()
            .Where(static job => job.IsMove)
            .OrderByDescending(static job => job.Id);

    // Numbers start again in a re-created queue. The time keeps an earlier handle from cancelling its task.
    private static string HandleOf(Queue source, RedriveJob job) =>
        OpaqueText.Encode($"{source.Name}/{job.Id}/{job.StartedAt.ToUnixTimeMilliseconds()}");

    private static Reply Describe(AwsCall call, Queue source, RedriveJob job) => new()
    {
        ["TaskHandle"] = job.State <= RedriveState.Running ? HandleOf(source, job) : null,
        ["Status"] = job.State == RedriveState.Queued ? "RUNNING" : job.State.ToString().ToUpperInvariant(),
        ["SourceArn"] = call.Arn("sqs", source.Name),
        ["DestinationArn"] = job.Destination is { } topic
            ? call.Arn("sqs", Queue.OfTopic(call.Catalog, topic)?.Name ?? topic)
            : null,
        ["StartedTimestamp"] = job.StartedAt.ToUnixTimeMilliseconds(),
        [Rate] = (long?)job.Rate,
        [Moved] = job.Redriven,
        [ToMove] = job.Total,
        ["FailureReason"] = job.Error is { } code
            ? ReasonOf(new(code, job.Failure ?? "") { LacksSource = job.LacksSource })
            : null,
    };
}
